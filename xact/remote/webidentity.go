package remote

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/xml"
	"io"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/textfile"
)

const tokenFileMax = 20_000 // bytes; the limit of Amazon's STS

// signedToken matches the compact form of a signed JWT. Its group is the header.
var signedToken = regexp.MustCompile(`^([\w-]+)\.[\w-]+\.[\w-]+$`)

// webIdentity exchanges the token in a file for temporary keys, by AssumeRoleWithWebIdentity.
type webIdentity struct {
	client          *Client
	file, role, sts string
}

// exchangeError marks the failure of an exchange, which says nothing about the store.
type exchangeError struct{ error }

func (e exchangeError) Unwrap() error { return e.error }

func newWebIdentity(c *Client, r *control.Remote) *webIdentity {
	return &webIdentity{client: c, file: r.WebIdentityFile, role: r.RoleARN, sts: cmp.Or(r.STSURL, defaultSTS(c.address, r.Region))}
}

// defaultSTS is the store itself, as with MinIO, Ceph and ais. Amazon has a host for each region.
func defaultSTS(store *url.URL, region string) string {
	switch {
	case !amazonHost.MatchString(store.Host):
		return store.String()
	case strings.HasSuffix(store.Hostname(), ".cn"):
		return "https://sts." + cmp.Or(amazonRegionName.FindString(region), "cn-north-1") + ".amazonaws.com.cn"
	case amazonRegionName.MatchString(region):
		return "https://sts." + region + ".amazonaws.com"
	}
	return "https://sts.amazonaws.com"
}

// stsReply is a result or an error of STS.
type stsReply struct {
	Error       struct{ Code, Message string }
	Credentials struct {
		Access     string `xml:"AccessKeyId"`
		Secret     string `xml:"SecretAccessKey"`
		Token      string `xml:"SessionToken"`
		Expiration time.Time
	} `xml:"AssumeRoleWithWebIdentityResult>Credentials"`
}

// exchange returns new keys, and how long they are valid by the clock of STS.
func (w *webIdentity) exchange(ctx context.Context) (Keys, time.Duration, error) {
	token, err := w.readToken()
	if err != nil {
		return Keys{}, 0, err
	}
	result, answered, f := w.ask(ctx, token)
	if f != nil && ctx.Err() != nil {
		return Keys{}, 0, w.client.canceled(ctx)
	}
	if f != nil {
		return Keys{}, 0, w.explain(f)
	}
	c := result.Credentials
	keys := Keys{Access: c.Access, Secret: c.Secret, Token: c.Token}.trimmed()
	life := c.Expiration.Sub(answered)
	if checkKeys(&control.RemoteAccess{}, keys) != nil || life <= 0 {
		return Keys{}, 0, w.explain(&failure{status: http.StatusOK, Code: "InvalidResponse", Message: "The reply has no valid credentials."})
	}
	return keys, life, nil
}

// readToken reads the file for each exchange, because its owner replaces it. Only a JWT leaves the node, so that a remote
// cannot be used to fetch other files. The error does not tell why a file is unusable, for the same reason.
func (w *webIdentity) readToken() (string, error) {
	var text []byte
	info, err := os.Stat(w.file)
	if err == nil && info.Mode().IsRegular() && info.Size() > 0 && info.Size() <= tokenFileMax {
		text, _ = os.ReadFile(w.file) // without the text there is no token
	}
	token := strings.TrimSpace(string(textfile.Decode(text)))
	if !isJWT(token) {
		return "", ais.NounErrorf(ais.Denied, control.NounRemote, "remote %q needs a JWT in %s, readable by the ais process of every node", w.client.Name, w.file)
	}
	return token, nil
}

func isJWT(token string) bool {
	match := signedToken.FindStringSubmatch(token)
	if match == nil {
		return false
	}
	var header struct{ Alg string }
	text, err := base64.RawURLEncoding.DecodeString(match[1])
	return err == nil && json.Unmarshal(text, &header) == nil && header.Alg != ""
}

func (w *webIdentity) ask(ctx context.Context, token string) (result stsReply, answered time.Time, _ *failure) {
	ctx, cancel := context.WithTimeout(ctx, checkMax)
	defer cancel()
	form := url.Values{"Action": {"AssumeRoleWithWebIdentity"}, "Version": {"2011-06-15"}, "RoleSessionName": {"ais"}, "WebIdentityToken": {token}}
	setOrDelete(form, "RoleArn", w.role)
	out, err := http.NewRequestWithContext(ctx, http.MethodPost, w.sts+"/", strings.NewReader(form.Encode()))
	if err != nil {
		return result, answered, &failure{cause: err}
	}
	out.Header = http.Header{"User-Agent": {"ais"}, "Content-Type": {"application/x-www-form-urlencoded"}}
	reply, err := w.client.transport.RoundTrip(out) // it follows no redirect
	if err != nil {
		return result, answered, &failure{cause: err}
	}
	defer func() { _ = reply.Body.Close() }() // it was only read
	text, err := io.ReadAll(io.LimitReader(reply.Body, errorMax))
	if err != nil {
		return result, answered, &failure{status: reply.StatusCode, cause: err}
	}
	_ = xml.Unmarshal(text, &result) // another text has neither credentials nor a code
	if reply.StatusCode != http.StatusOK {
		return result, answered, &failure{status: reply.StatusCode, Code: result.Error.Code, Message: strings.ReplaceAll(result.Error.Message, token, "(token)")}
	}
	answered, err = http.ParseTime(reply.Header.Get("Date"))
	if err != nil {
		answered = time.Now()
	}
	return result, answered, nil
}

func (w *webIdentity) explain(f *failure) error {
	kind := ais.Denied
	switch {
	case f.cause != nil:
		kind = judgeBroken(f).kind
	case f.status >= http.StatusInternalServerError, f.status == http.StatusTooManyRequests, f.Code == "Throttling", f.Code == "IDPCommunicationError":
		kind = ais.Unavailable
	}
	return ais.NounErrorf(kind, control.NounRemote, "remote %q gets no keys for its web identity from %s: %w", w.client.Name, w.sts, exchangeError{f})
}
