package target

import (
	"bytes"
	"io"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
)

// resendSize spans more extents than a store of the simulation has staging buffers.
const resendSize = 5*ais.ExtentMax + 1000

func TestLargePutIsSentOnce(t *testing.T) {
	tell(t, 3, 3, []string{"large"}, func(s *teller) {
		home := s.home("large").target
		if _, err := home.Put(s.ctx, putRequest(s.b, "large", noise(1, resendSize))); err != nil {
			s.t.Fatal(err)
		}
		if payloads, size := home.Resends(); payloads != 0 || size != 0 {
			s.t.Errorf("resent %d payloads and %d bytes, want none", payloads, size)
		}
		s.remove("large")
	})
}

// The home cannot send to a replica that joins the replica set after the body has started.
func TestResendIsCounted(t *testing.T) {
	tell(t, 2, 2, []string{"large"}, func(s *teller) {
		group := s.group("large")
		home, other := group[0].target, group[1]
		s.down(other)
		s.put("large", "old")

		data := noise(1, resendSize)
		resume, done := make(chan struct{}), make(chan error)
		q := putRequest(s.b, "large", data)
		q.Body = io.MultiReader(readerFunc(func([]byte) (int, error) { <-resume; return 0, io.EOF }), bytes.NewReader(data))
		go func() {
			_, err := home.Put(s.ctx, q)
			done <- err
		}()
		synctest.Wait()
		s.back(other)
		s.settled()
		close(resume)
		if err := <-done; err != nil {
			s.t.Fatal(err)
		}

		const headersMax = 6 * 4096 // of six extents
		if payloads, size := home.Resends(); payloads != 1 || size < resendSize || size > resendSize+headersMax {
			s.t.Errorf("resent %d payloads and %d bytes, want one payload of %d bytes", payloads, size, resendSize)
		}
		s.remove("large")
	})
}
