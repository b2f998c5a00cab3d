package fullsize

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/flow"
)

// clients is the number of concurrent requests.
const clients = 16

// objects is a numbered series of real objects in codedBucket.
type objects struct {
	name        string
	count, size int
	spread      int // their keys lie among those of so many generated sets
}

func (o objects) path(i int) string {
	return fmt.Sprintf("/%s/%08x/%s-%d", codedBucket, i*o.spread/o.count, o.name, i)
}

func (o objects) content(i int) []byte {
	body := make([]byte, o.size)
	_, _ = rand.NewChaCha8(sha256.Sum256([]byte(o.path(i)))).Read(body) // it cannot fail
	return body
}

func (c *cluster) put(t testing.TB, o objects) {
	each(t, o.count, func(i int) error {
		_, err := c.s3(http.MethodPut, o.path(i), o.content(i))
		return err
	})
}

func (c *cluster) get(t testing.TB, o objects) {
	each(t, o.count, func(i int) error {
		body, err := c.s3(http.MethodGet, o.path(i), nil)
		if err == nil && !bytes.Equal(body, o.content(i)) {
			return fmt.Errorf("%s has wrong bytes", o.path(i))
		}
		return err
	})
}

// deleteHalf deletes every second object.
func (c *cluster) deleteHalf(t testing.TB, o objects) {
	each(t, o.count/2, func(i int) error {
		_, err := c.s3(http.MethodDelete, o.path(2*i), nil)
		return err
	})
}

// deleteQuarter deletes every second object that deleteHalf has left.
func (c *cluster) deleteQuarter(t testing.TB, o objects) {
	each(t, o.count/4, func(i int) error {
		_, err := c.s3(http.MethodDelete, o.path(4*i+1), nil)
		return err
	})
}

func each(t testing.TB, count int, request func(i int) error) {
	numbers := make([]int, count)
	for i := range numbers {
		numbers[i] = i
	}
	must(t, flow.Each(t.Context(), clients, numbers, func(_ context.Context, i int) error { return request(i) }))
}

// s3 sends a request to the first node. Like any S3 client, it tries again after a 503.
func (c *cluster) s3(method, path string, body []byte) ([]byte, error) {
	deadline := time.Now().Add(patience)
	for {
		status, reply, err := c.exchange(method, path, body)
		if err != nil || status < http.StatusMultipleChoices {
			return reply, err
		}
		if status != http.StatusServiceUnavailable || time.Now().After(deadline) {
			return nil, fmt.Errorf("%s %s: status %d: %s", method, path, status, reply)
		}
		<-time.After(pollInterval)
	}
}

func (c *cluster) exchange(method, path string, body []byte) (status int, reply []byte, err error) {
	request, err := http.NewRequest(method, "http://"+c.nodes[0].host()+path, bytes.NewReader(body))
	if err != nil {
		return 0, nil, err
	}
	err = c.signer.SignHTTP(request, auth.UnsignedPayload, time.Now())
	if err != nil {
		return 0, nil, err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer func() { _ = response.Body.Close() }()
	reply, err = io.ReadAll(response.Body)
	return response.StatusCode, reply, err
}
