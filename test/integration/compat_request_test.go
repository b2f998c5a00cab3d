package integration

import (
	"context"
	"crypto/md5"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	v4 "github.com/aws/aws-sdk-go-v2/aws/signer/v4"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ais/ais/internal/flow"
)

// compatWait limits every wait of the compatibility tests. It detects a hang and is no speed requirement.
const compatWait = 3 * time.Minute

// compatRequest is a request that can be repeated through any node.
type compatRequest struct {
	line      string // "GET /bucket/key?query"
	body      string
	headers   []string // name, value, name, value
	accessKey string   // "" for root
	secret    string
	token     string // a bearer token, in place of a signature
}

func compatCall(line, body string, headers ...string) compatRequest {
	return compatRequest{line: line, body: body, headers: headers}
}

// as signs the request with a user's access key.
func (q compatRequest) as(accessKey string) compatRequest {
	return q.with(credentials.Value{AccessKeyID: accessKey, SecretAccessKey: compatSecret(accessKey)})
}

// with signs the request with credentials that the cluster has generated.
func (q compatRequest) with(v credentials.Value) compatRequest {
	q.accessKey = v.AccessKeyID
	q.secret = v.SecretAccessKey
	if v.SessionToken != "" {
		q.headers = append([]string{"X-Amz-Security-Token", v.SessionToken}, q.headers...)
	}
	return q
}

func (q compatRequest) bearing(token string) compatRequest {
	q.token = token
	return q
}

func compatSecret(accessKey string) string { return "secret-key-of-" + accessKey }

func md5Base64(text string) string {
	digest := md5.Sum([]byte(text))
	return base64Of(digest[:])
}

// send tries the clients in turn. It retries only after a connection error or a 503, so a wrong
// response is never hidden by a correct one that follows it.
func (q compatRequest) send(ctx context.Context, clients ...*raw) (r reply, retries int, err error) {
	method, target, _ := strings.Cut(q.line, " ")
	u, err := url.Parse(target)
	if err != nil {
		return r, 0, err
	}
	k := call{method: method, path: u.Path, query: u.Query(), body: []byte(q.body), header: http.Header{}}
	if strings.HasPrefix(u.Path, "/v1/") {
		k.header.Set("Content-Type", "application/json")
	} else if q.body != "" {
		k.header.Set("Content-Md5", md5Base64(q.body))
	}
	for i := 0; i < len(q.headers); i += 2 {
		k.header.Set(q.headers[i], q.headers[i+1])
	}
	ctx, cancel := context.WithTimeout(ctx, compatWait)
	defer cancel()
	for ; ; retries++ {
		c := *clients[retries%len(clients)]
		if q.accessKey != "" {
			c.key, c.secret = q.accessKey, q.secret
		}
		if r, err = q.sendOnce(ctx, &c, k); err == nil && r.status != http.StatusServiceUnavailable {
			return r, retries, nil
		}
		if flow.Sleep(ctx, 50*time.Millisecond) != nil {
			return r, retries, fmt.Errorf("%w after %d retries: last response %v, error %v", ctx.Err(), retries, r, err)
		}
	}
}

func (q compatRequest) sendOnce(ctx context.Context, c *raw, k call) (reply, error) {
	request, err := c.request(ctx, k)
	if err != nil {
		return reply{}, err
	}
	if q.token != "" {
		request.Header.Set("Authorization", "Bearer "+q.token)
	}
	if q.line == "POST /" { // IAM, which is another service in the signature
		keys := aws.Credentials{AccessKeyID: c.key, SecretAccessKey: c.secret}
		if err := v4.NewSigner().SignHTTP(ctx, keys, request, hash(k.body), "iam", c.region, c.now()); err != nil {
			return reply{}, err
		}
	}
	response, err := c.client.Do(request)
	if err != nil {
		return reply{}, err
	}
	return readReply(response)
}

// must fails the test unless the request succeeds. A conflict on a retry means that an earlier attempt did.
func (q compatRequest) must(t *testing.T, c *raw) reply {
	t.Helper()
	r, retries, err := q.send(t.Context(), c)
	applied := r.status < 300 || retries > 0 && r.status == http.StatusConflict
	if err != nil || !applied {
		t.Fatalf("%s: got %v, error %v, want success", q.line, r, err)
	}
	return r
}
