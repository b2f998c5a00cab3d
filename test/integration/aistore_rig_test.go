package integration

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/tinylib/msgp/msgp"
)

// aistoreClient sends requests as AIStore's Python SDK does. It follows no redirects.
type aistoreClient struct {
	url, token string
	client     *http.Client
}

// newAIStoreClient has a token of c's key, of the longest life.
func newAIStoreClient(t *testing.T, c *raw) aistoreClient {
	var out struct{ Token string }
	if err := c.rest(t.Context(), "POST", "/v1/tokens", map[string]string{"life": "365d"}, &out); err != nil {
		t.Fatal(err)
	}
	return aistoreClient{c.url, out.Token, c.client}
}

// send sends "METHOD TARGET [BODY]", with a target below /v1/.
func (c aistoreClient) send(t *testing.T, line string, headers ...string) (reply, error) {
	t.Helper()
	words := append(strings.SplitN(line, " ", 3), "")
	r, err := http.NewRequestWithContext(t.Context(), words[0], c.url+"/v1/"+words[1], strings.NewReader(words[2]))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	for i := 0; i < len(headers); i += 2 {
		r.Header.Add(headers[i], headers[i+1])
	}
	response, err := c.client.Do(r)
	if err != nil {
		return reply{}, err
	}
	return readReply(response)
}

func (c aistoreClient) want(t *testing.T, status int, line string, headers ...string) reply {
	t.Helper()
	got, err := c.send(t, line, headers...)
	if err != nil || got.status != status {
		t.Fatalf("%.200s: got %v, %v; want %d", line, got, err, status)
	}
	return got
}

func (c aistoreClient) wantBody(t *testing.T, status int, line, want string, headers ...string) reply {
	t.Helper()
	got := c.want(t, status, line, headers...)
	if string(got.body) != want {
		t.Errorf("%.200s: got %v, want %.300q", line, got, want)
	}
	return got
}

// wantError checks the URL by which the SDK chooses its exception.
func (c aistoreClient) wantError(t *testing.T, status int, line, subject string) {
	t.Helper()
	var e struct {
		Status  int
		Message string
	}
	got := c.want(t, status, line)
	if json.Unmarshal(got.body, &e) != nil || e.Status != status || !strings.HasPrefix(e.Message, subject+": ") {
		t.Errorf("%s: got %v, want an error about %s", line, got, subject)
	}
}

func (c aistoreClient) decode(t *testing.T, line string, out any) {
	t.Helper()
	if got := c.want(t, 200, line); json.Unmarshal(got.body, out) != nil {
		t.Fatalf("%s: got %v, want JSON", line, got)
	}
}

// wantList follows the pages of a listing, and compares "NAME:SIZE:FLAGS" of its entries. fields go into the message.
func (c aistoreClient) wantList(t *testing.T, bucket, fields string, pageSize int, want string) {
	t.Helper()
	var all []string
	for token := ""; ; {
		got := c.want(t, 200, fmt.Sprintf(`GET buckets/%s {"action":"list","value":{"pagesize":%d,"continuation_token":%q,%s}}`, bucket, pageSize, token, fields))
		var text bytes.Buffer
		var page struct {
			UUID, ContinuationToken string
			Entries                 []struct {
				N    string
				S, F int
			}
		}
		if _, err := msgp.UnmarshalAsJSON(&text, got.body); err != nil || json.Unmarshal(text.Bytes(), &page) != nil || got.header.Get("Content-Type") != "application/msgpack" {
			t.Fatalf("%s: got %v, want MessagePack", fields, got)
		}
		if token = page.ContinuationToken; page.UUID == "" || token != "" && len(page.Entries) != pageSize {
			t.Fatalf("%s: got the page %s, want a UUID, and %d entries unless it is the last", fields, &text, pageSize)
		}
		for _, e := range page.Entries {
			all = append(all, fmt.Sprintf("%s:%d:%d", e.N, e.S, e.F))
		}
		if token == "" {
			break
		}
	}
	if got := strings.Join(all, " "); got != want {
		t.Errorf("list %s with %s: got %q, want %q", bucket, fields, got, want)
	}
}

// runJob starts a job, waits for it as the SDK does, and returns its error text.
func (c aistoreClient) runJob(t *testing.T, method, bucket, kind, value string) (failure string) {
	t.Helper()
	id := string(c.want(t, 200, fmt.Sprintf(`%s buckets/%s {"action":%q,"value":%s}`, method, bucket, kind, value)).body)
	return c.awaitJob(t, id, kind)
}

func (c aistoreClient) awaitJob(t *testing.T, id, kind string) (failure string) {
	t.Helper()
	var snapshots map[string][]struct{ ID, Kind string }
	c.decode(t, `GET cluster?what=qryxstats {"ID":"`+id+`"}`, &snapshots)
	if got := fmt.Sprint(snapshots); !strings.Contains(got, "[{"+id+" "+kind+"}]") {
		t.Errorf("got %s, want the job %s of kind %s", got, id, kind)
	}
	var status struct {
		UUID, Err string
		EndTime   int64 `json:"end_time"`
	}
	eventually(t, hangMax, "the job ends", func() error {
		if c.decode(t, `GET cluster?what=status {"ID":"`+id+`"}`, &status); status.UUID != id || status.EndTime == 0 {
			return fmt.Errorf("got %+v", status)
		}
		return nil
	})
	return status.Err
}
