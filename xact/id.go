package xact

import "crypto/rand"

// NewID draws the id of a job: nine letters.
func NewID() string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	id := make([]byte, 0, 9)
	for len(id) < cap(id) {
		var drawn [16]byte
		_, _ = rand.Read(drawn[:]) // it never fails
		for _, b := range drawn {
			if int(b) < 4*len(letters) && len(id) < cap(id) { // so that each is as likely
				id = append(id, letters[int(b)%len(letters)])
			}
		}
	}
	return string(id)
}
