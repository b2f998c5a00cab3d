package restapi

import (
	"net/http"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/userinput"
)

// parseInput reads a size or a period as the CLI and the settings do, and checks the name of a bucket. So the console
// needs no parser of its own.
func parseInput(_ *Handler, w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "size", "period", "bucket")
	if err != nil {
		return err
	}
	if name := query.Get("bucket"); name != "" {
		if err := ais.CheckBucketName(name); err != nil {
			return err
		}
	}
	var out api.Parsed
	if text := query.Get("size"); text != "" && !userinput.Off(text) {
		out.Bytes, err = userinput.Size(text)
		if err != nil {
			return ais.Errorf(ais.Invalid, "%w", err)
		}
	}
	if text := query.Get("period"); text != "" && !userinput.Off(text) {
		period, err := userinput.Duration(text)
		if err != nil {
			return ais.Errorf(ais.Invalid, "%w", err)
		}
		out.Seconds = period.Seconds()
	}
	return answer(w, http.StatusOK, out)
}
