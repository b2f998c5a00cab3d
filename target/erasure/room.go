package erasure

// room is where a range of a shard is read to: buffers whose bytes are adjacent in the shard.
type room [][]byte

func (r room) size() (n int) {
	for _, p := range r {
		n += len(p)
	}
	return n
}

// slice returns the room for a part of the range.
func (r room) slice(from, to int) (part room) {
	if from == 0 && to == r.size() {
		return r
	}
	for _, p := range r {
		if from < len(p) && to > 0 {
			part = append(part, p[max(from, 0):min(to, len(p))])
		}
		from, to = from-len(p), to-len(p)
	}
	return part
}

// fill copies the range into the room.
func (r room) fill(b []byte) {
	for _, p := range r {
		b = b[copy(p, b):]
	}
}
