package httpserver

import (
	"bufio"
	"bytes"
	"strings"
	"testing"

	"github.com/valyala/fasthttp"
)

func TestSecretsAreWiped(t *testing.T) {
	const key = "pO3upElrwuEXSoFwCfnZPdSsmt/xWeFa0N9KgDijwVs="
	text := "GET / HTTP/1.1\r\nHost: h\r\nx-amz-server-side-encryption-customer-key: " + key +
		"\r\nX-Amz-Copy-Source-Server-Side-Encryption-Customer-Key: " + key + "\r\nX-Other: stays\r\n\r\n"
	var h fasthttp.RequestHeader
	if err := h.Read(bufio.NewReader(strings.NewReader(text))); err != nil {
		t.Fatal(err)
	}
	buf := []byte(text)
	wipeSecrets(&h, buf)
	if bytes.Contains(buf, []byte(key)) || bytes.Contains(h.RawHeaders(), []byte(key)) || bytes.Contains(h.Header(), []byte(key)) {
		t.Error("a key is still there")
	}
	if string(h.Peek("X-Other")) != "stays" || !bytes.Contains(buf, []byte("stays")) {
		t.Error("another header is gone")
	}
}
