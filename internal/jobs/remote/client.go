package remote

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

const (
	tries       = 5 // of a request that minio-go can repeat; jobs retry beyond that
	connectMax  = 10 * time.Second
	silenceMax  = 2 * time.Minute // a connection that moves no byte for this long is broken
	idleConnMax = 128
)

// Client is a minio-go client of one remote. It is safe for concurrent use. Pass its errors through Error.
// minio.Core{Client: c.Client} has the calls for single requests.
type Client struct {
	*minio.Client
	Name string

	revision  ais.ControlIndex
	transport *http.Transport
}

// Keys are the credentials for a remote. They cannot be printed.
type Keys struct{ Access, Secret string }

// String hides the keys from logs.
func (Keys) String() string { return "(keys)" }

// GoString hides the keys from logs.
func (Keys) GoString() string { return "(keys)" }

func newClient(r *control.Remote, keys Keys, tries int) (*Client, error) {
	address, err := parseURL(r.URL)
	if err != nil {
		return nil, err
	}
	transport := &http.Transport{DialContext: dial, TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12}, TLSHandshakeTimeout: connectMax,
		MaxIdleConnsPerHost: idleConnMax, IdleConnTimeout: silenceMax / 4,
		DisableCompression: true} // an object with Content-Encoding: gzip must arrive as it is stored
	if r.CA != "" {
		transport.TLSClientConfig.RootCAs = x509.NewCertPool()
		transport.TLSClientConfig.RootCAs.AppendCertsFromPEM([]byte(r.CA))
	}
	client, err := minio.New(address.Host, &minio.Options{Creds: credentials.NewStaticV4(keys.Access, keys.Secret, ""),
		Secure: address.Scheme == "https", Transport: lenient{transport}, Region: r.Region, MaxRetries: tries})
	if err != nil {
		return nil, invalid("remote %q: %w", r.Name, err)
	}
	return &Client{Client: client, Name: r.Name, revision: r.Revision, transport: transport}, nil
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: connectMax}).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return watchedConn{conn}, nil
}

// watchedConn fails after silenceMax without traffic in either direction, so that a frozen remote cannot hold a job.
type watchedConn struct{ net.Conn }

func (c watchedConn) Read(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(silenceMax)); err != nil {
		return 0, err
	}
	return c.Conn.Read(p)
}

func (c watchedConn) Write(p []byte) (int, error) {
	if err := c.SetDeadline(time.Now().Add(silenceMax)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// oddExpires holds an Expires header that is not a date, such as "0". minio-go would refuse the object for it.
const oddExpires = "X-Ais-Expires"

type lenient struct{ http.RoundTripper }

func (l lenient) RoundTrip(r *http.Request) (*http.Response, error) {
	reply, err := l.RoundTripper.RoundTrip(r)
	if err != nil || reply.Header.Get("Expires") == "" {
		return reply, err
	}
	if _, err := time.Parse(http.TimeFormat, reply.Header.Get("Expires")); err != nil {
		reply.Header[oddExpires] = reply.Header["Expires"]
		reply.Header.Del("Expires")
	}
	return reply, nil
}

// Expires returns the Expires header of an object as the remote sent it.
func Expires(h http.Header) string { return cmp.Or(h.Get("Expires"), h.Get(oddExpires)) }

// Code returns the S3 error code in the chain of err, or "".
func Code(err error) string {
	reply, _ := errors.AsType[minio.ErrorResponse](err)
	return reply.Code
}

// Error gives an error of minio-go a kind and the remote's name. It returns nil for nil, and an *ais.Error unchanged.
//
//	Unavailable                   no answer, throttling or a server error: try again later
//	noun control.NounRemote       every request would fail alike: wrong keys, no such bucket, an untrusted certificate
//	NotFound, noun ais.NounObject the remote answered that the key or version does not exist
//	other                         the remote refused this request
func (c *Client) Error(err error) error {
	if _, ours := errors.AsType[*ais.Error](err); ours || err == nil {
		return err
	}
	fail := func(kind ais.Kind, noun ais.Noun, what string) error {
		return ais.NounErrorf(kind, noun, "remote %q %s: %w", c.Name, what, err)
	}
	reply, answered := errors.AsType[minio.ErrorResponse](err)
	if !answered {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err // the URL adds nothing
		}
		if _, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
			return fail(ais.Denied, control.NounRemote, "has a certificate that is not trusted (see --ca-file of 'ais remote add')")
		}
		if errors.Is(err, context.Canceled) {
			return fail(ais.Canceled, "", "was not awaited")
		}
		return fail(ais.Unavailable, control.NounRemote, "is unreachable at "+c.EndpointURL().String())
	}
	switch reply.Code {
	case "InvalidAccessKeyId":
		return fail(ais.Denied, control.NounRemote, "does not know the access key")
	case "SignatureDoesNotMatch":
		return fail(ais.Denied, control.NounRemote, "rejects the secret key")
	case "RequestTimeTooSkewed":
		return fail(ais.Denied, control.NounRemote, "has a clock that differs too much from this node's")
	case "AuthorizationHeaderMalformed", "InvalidRegion", "PermanentRedirect":
		return fail(ais.Invalid, control.NounRemote, "expects another region or address")
	case "NoSuchBucket":
		return fail(ais.NotFound, control.NounRemote, "has no bucket "+reply.BucketName)
	case "NoSuchKey", "NoSuchVersion":
		return fail(ais.NotFound, ais.NounObject, "has no such object")
	case "NoSuchUpload":
		return fail(ais.NotFound, ais.NounUpload, "has no such upload")
	case "SlowDown", "RequestTimeout":
		return fail(ais.Unavailable, control.NounRemote, "is busy")
	}
	switch status := reply.StatusCode; {
	case status == http.StatusForbidden:
		return fail(ais.Denied, "", "denies access")
	case status == http.StatusPreconditionFailed:
		return fail(ais.Precondition, ais.NounObject, "has changed the object")
	case status == http.StatusInsufficientStorage:
		return fail(ais.Exhausted, control.NounRemote, "is full")
	case status == http.StatusNotImplemented:
		return fail(ais.Invalid, "", "does not support the request")
	case status >= 500, status == http.StatusTooManyRequests, status == http.StatusRequestTimeout, status == 499:
		return fail(ais.Unavailable, control.NounRemote, "is busy or failing")
	case status >= 300 && status < 400:
		return fail(ais.Invalid, control.NounRemote, "answers with a redirect, which ais does not follow")
	}
	return fail(ais.Invalid, "", "refuses the request")
}
