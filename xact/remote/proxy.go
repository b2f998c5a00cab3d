package remote

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
)

// NormalizeProxy returns the address of a proxy as it is stored. The empty text is none.
func NormalizeProxy(text string) (string, error) {
	if text == "" {
		return "", nil
	}
	if strings.Contains(text, "@") {
		return "", invalid("the URL of the proxy must not contain a password: give that as the proxy login")
	}
	address, err := NormalizeURL(text)
	if err != nil {
		return "", invalid("proxy: %w", err)
	}
	return address, nil
}

// useProxy sends all requests of a transport through an HTTP proxy.
func useProxy(t *http.Transport, address, login string) error {
	proxy, err := parseURL(address)
	if err != nil {
		return err
	}
	if login != "" {
		user, password, _ := strings.Cut(login, ":")
		proxy.User = url.UserPassword(user, password)
	}
	t.Proxy = http.ProxyURL(proxy)
	t.OnProxyConnectResponse = func(_ context.Context, _ *url.URL, _ *http.Request, reply *http.Response) error {
		if reply.StatusCode != http.StatusOK {
			return tunnelRefusal(reply.StatusCode)
		}
		return nil
	}
	return nil
}

// tunnelRefusal is the status with which a proxy has answered a CONNECT.
type tunnelRefusal int

func (r tunnelRefusal) Error() string {
	return fmt.Sprintf("the proxy answers HTTP %d %s", int(r), http.StatusText(int(r)))
}
