package remote

import (
	"crypto/md5"
	"fmt"
	"net/http"
	"testing"

	"github.com/ais/ais"
)

func TestMetadataDoesNotMakeARemoteUnpackAnObject(t *testing.T) {
	b := serve(t, healthy, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("ETag", fmt.Sprintf(`"%x"`, md5.Sum([]byte("tar"))))
		if r.Method == http.MethodPut && (r.Header.Get(headerUnpack) != "" || r.Header.Get(metaPrefix+"Colour") != "red") {
			t.Errorf("got %v", r.Header)
		}
	})
	transfer := ofJob([]byte("tar"))
	transfer.Header = Header(&ais.Attributes{User: []ais.Pair{{Name: "snowball-auto-extract", Value: "true"}, {Name: "colour", Value: "red"}}})
	_, err := b.Send(t.Context(), transfer)
	must(t, err)
}
