package cli

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// wrongKeys matches a refusal of the caller's credentials, but not a refusal to manage a key.
var wrongKeys = regexp.MustCompile(`signature|another access key|access key.* (does not exist|no longer exists)`)

// diagnose explains a failure to reach the endpoint or to authenticate there, and says what to do. It returns "" for
// other errors. It tests error types, not error numbers, which differ on Windows.
func (c *connection) diagnose(err error) string {
	if c.endpointFrom == "" {
		return "" // the command has not used an endpoint
	}
	where := fmt.Sprintf("%s (from %s)", c.endpoint, c.endpointFrom)
	if lookup, ok := errors.AsType[*net.DNSError](err); ok {
		return fmt.Sprintf("cannot reach %s: cannot resolve %s: %s; check the host name", where, lookup.Name, lookup.Err)
	}
	if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
		next := "check that the node is running, that it listens on this address and port, and that no firewall blocks it"
		if to, ok := dial.Addr.(*net.TCPAddr); ok && to.IP.IsLoopback() {
			next = "is the cluster running? start one with 'ais dev', or name another with --endpoint or --profile"
		}
		return fmt.Sprintf("cannot reach %s: %v; %s", where, dial.Err, next)
	}
	if failure, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return fmt.Sprintf("cannot verify the certificate of %s: %s", where, c.diagnoseCertificate(failure.Err))
	}
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok || errors.Is(err, http.ErrSchemeMismatch) {
		return fmt.Sprintf("%s does not use TLS; use %s", where, c.withScheme("http"))
	}
	if reply, ok := errors.AsType[*api.ForeignResponseError](err); ok {
		next := "use the public port of a node, " + defaultPort + " by default"
		switch {
		case reply.Status == http.StatusBadRequest && strings.HasPrefix(c.endpoint, "http:"):
			next = "if the port uses TLS, use " + c.withScheme("https")
		case reply.Status == http.StatusRequestEntityTooLarge || reply.Status >= http.StatusInternalServerError:
			next = "check the proxy or load balancer in front of the cluster"
		}
		return fmt.Sprintf("%s: %v; %s", where, reply, next)
	}
	if request, ok := errors.AsType[*url.Error](err); ok && ais.IsKind(err, ais.Unavailable) {
		return fmt.Sprintf("the connection to %s failed: %v; check that the node is running and that this is its public port", where, request.Err)
	}
	if c.bearerToken != "" && ais.IsKind(err, ais.Denied) && ais.NounOf(err) == "" && strings.Contains(err.Error(), "bearer token") {
		return fmt.Sprintf("%v; check that %s holds a current token for %s", err, tokenVariable, c.endpoint)
	}
	// The REST API has one error kind for bad keys and for missing permissions. Errors with a noun are the command's own.
	if text := err.Error(); ais.IsKind(err, ais.Denied) && ais.NounOf(err) == "" && wrongKeys.MatchString(text) {
		return fmt.Sprintf("%s; check that the keys from %s are those for %s", text, c.keysFrom, c.endpoint)
	}
	return ""
}

// isUnreachable reports whether a request got no answer from a node, directly or through a load balancer.
func isUnreachable(err error) bool {
	if reply, ok := errors.AsType[*api.ForeignResponseError](err); ok {
		return reply.Status >= http.StatusInternalServerError
	}
	_, failed := errors.AsType[*url.Error](err)
	return failed && ais.IsKind(err, ais.Unavailable)
}

func (c *connection) diagnoseCertificate(err error) string {
	cause := printable(strings.TrimPrefix(err.Error(), "x509: ")) // it can quote names from the certificate
	if _, ok := errors.AsType[x509.HostnameError](err); ok {
		return cause + "; use a name that the certificate lists, or reissue it for this one"
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return cause + "; renew the certificate, or correct the clock of this machine"
	}
	if c.caCert != "" {
		return fmt.Sprintf("%s; check that %s holds the CA of this cluster", cause, c.caCert)
	}
	if strings.HasPrefix(c.keysFrom, "profile ") {
		return cause + "; pass the cluster's CA with --ca-cert FILE, or save it with 'ais profile add --force --ca-cert FILE'"
	}
	return cause + "; pass the cluster's CA with --ca-cert FILE or AIS_CA_CERT"
}

func (c *connection) withScheme(scheme string) string {
	_, address, _ := strings.Cut(c.endpoint, "://")
	return scheme + "://" + address
}
