package s3

import (
	"fmt"
	"testing"

	"github.com/ais/ais/internal/validator"
)

func TestDocumentsAreWrittenOnlyIfUnchanged(t *testing.T) {
	w := newTown(t)
	w.tell(`
		alice PUT /bucket = 200
		alice PUT /bucket/key <<x = 200`)
	const tags = `<Tagging><TagSet><Tag><Key>k</Key><Value>%d</Value></Tag></TagSet></Tagging>`
	for target, format := range map[string]string{
		"/bucket?tagging":     tags,
		"/bucket/key?tagging": tags,
		"/bucket?policy":      `{"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::bucket/%d"}]}`,
		"/bucket?cors":        `<CORSConfiguration><CORSRule><AllowedMethod>GET</AllowedMethod><AllowedOrigin>%d</AllowedOrigin></CORSRule></CORSConfiguration>`,
		"/bucket?website":     `<WebsiteConfiguration><IndexDocument><Suffix>%d.html</Suffix></IndexDocument></WebsiteConfiguration>`,
	} {
		read := func() string { return w.as("alice", "GET", target, "").header.Get(headerETag) }
		write := func(method, body, etag string, accepted bool) {
			t.Helper()
			got := w.as("alice", method, target, body, "If-Match", etag)
			if accepted && got.status >= 300 || !accepted && got.status != 412 {
				t.Errorf("%s %s with If-Match %s: got %d %s, want accepted: %t", method, target, etag, got.status, got.body, accepted)
			}
		}
		empty := read()
		if target != "/bucket/key?tagging" && empty != validator.None {
			t.Errorf("%s: a missing document has the ETag %q", target, empty)
		}
		write("PUT", fmt.Sprintf(format, 1), empty, true)
		first := read()
		write("PUT", fmt.Sprintf(format, 2), empty, false)
		w.tell(`alice PUT /bucket?versioning <<<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration> = 200`)
		write("PUT", fmt.Sprintf(format, 2), first, true)
		second := read()
		write("DELETE", "", first, false)
		write("DELETE", "", second, true)
		write("DELETE", "", second, false)
		write("PUT", fmt.Sprintf(format, 3), second, false)
		if got := read(); got != empty {
			t.Errorf("%s: got the ETag %s after refused writes, want %s", target, got, empty)
		}
	}
}
