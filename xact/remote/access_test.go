package remote

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/cloudtest"
)

func writeFile(t *testing.T, path, text string) string {
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func TestWaysToReachARemote(t *testing.T) {
	d := cloudtest.AWS()
	d.HostOnly = true
	cloud := cloudtest.Start(t, d)
	cloud.Bucket("public")
	expired := cloud.NewSession()
	cloud.ExpireSessions()
	session, dir := cloud.NewSession(), t.TempDir()
	token := writeFile(t, filepath.Join(dir, "token"), cloud.NewIdentity()+"\r\n")
	secret := writeFile(t, filepath.Join(dir, "secret"), "a.cluster.secret")
	identity := func(file string) func(*control.Remote, *Keys) {
		return func(r *control.Remote, k *Keys) {
			*k = Keys{ProxyLogin: k.ProxyLogin}
			r.WebIdentityFile = file
			r.RoleARN = cloudtest.Role
		}
	}
	for name, c := range map[string]struct {
		change func(*control.Remote, *Keys)
		want   string
	}{
		"keys": {func(*control.Remote, *Keys) {}, ""},
		"a session": {func(_ *control.Remote, k *Keys) {
			*k = Keys{session.AccessKeyID, session.SecretAccessKey, session.SessionToken, k.ProxyLogin}
		}, ""},
		"an old session": {func(_ *control.Remote, k *Keys) {
			*k = Keys{expired.AccessKeyID, expired.SecretAccessKey, expired.SessionToken, k.ProxyLogin}
		}, "may have expired"},
		"anonymous":        {func(r *control.Remote, k *Keys) { r.Anonymous, *k = true, Keys{ProxyLogin: k.ProxyLogin} }, ""},
		"anonymous keys":   {func(r *control.Remote, _ *Keys) { r.Anonymous = true }, "only one of them"},
		"a web identity":   {identity(token), ""},
		"another file":     {identity(secret), "needs a JWT"},
		"no file":          {identity(secret + "s"), "needs a JWT"},
		"a directory":      {identity(dir), "needs a JWT"},
		"a relative path":  {identity("token"), "must be absolute"},
		"another role":     {func(r *control.Remote, k *Keys) { identity(token)(r, k); r.RoleARN = "other" }, "InvalidIdentityToken"},
		"a plain STS":      {func(r *control.Remote, k *Keys) { identity(token)(r, k); r.STSURL = cloud.URL }, "must use https"},
		"a role alone":     {func(r *control.Remote, _ *Keys) { r.RoleARN = cloudtest.Role }, "need a web identity file"},
		"the path style":   {func(r *control.Remote, _ *Keys) { r.VirtualHost = false }, "--virtual-host"},
		"an IP address":    {func(r *control.Remote, _ *Keys) { r.URL, r.CA = cloud.URL, "" }, "not an IP address"},
		"no proxy login":   {func(_ *control.Remote, k *Keys) { k.ProxyLogin = "" }, "another user and password"},
		"a login in a URL": {func(r *control.Remote, _ *Keys) { r.Proxy = "http://user:p@ss@127.0.0.1:1" }, "must not contain a password"},
	} {
		p, apply := newPool(t)
		r := control.Remote{Name: "far", URL: "https://" + cloudtest.Host, CA: cloud.CA, RemoteAccess: control.RemoteAccess{VirtualHost: true, Proxy: cloud.URL}}
		keys := Keys{Access: cloudtest.AccessKey, Secret: cloudtest.SecretKey, ProxyLogin: cloudtest.ProxyLogin}
		c.change(&r, &keys)
		before := cloud.Exchanges()
		r, err := p.DefineWith(t.Context(), r, keys)
		if err != nil && !ais.IsKind(err, ais.Invalid) {
			t.Errorf("%s: got %v of kind %s", name, err, ais.KindOf(err))
		}
		if err == nil {
			must(t, apply(control.RemotePut{Remote: r}))
			_, err = p.Survey(t.Context(), Location{Remote: "far", Bucket: "public"})
		}
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
		if c.want == "needs a JWT" && cloud.Exchanges() != before {
			t.Errorf("%s: the file was sent", name)
		}
		if shown := fmt.Sprintf("%s %v %v", r.Sealed, r, err); strings.Contains(shown, "p@ss") || strings.Contains(shown, session.SessionToken) {
			t.Errorf("%s: a secret is readable", name)
		}
	}
}

func TestAWebIdentityIsRenewedBeforeItExpires(t *testing.T) {
	cloud := cloudtest.Start(t, cloudtest.AWS())
	cloud.Bucket("bucket")
	file := writeFile(t, filepath.Join(t.TempDir(), "token"), cloud.NewIdentity())
	p, _ := newPool(t)
	c, err := NewClient(p.network, &control.Remote{URL: cloud.URL, RemoteAccess: control.RemoteAccess{WebIdentityFile: file, RoleARN: cloudtest.Role}}, Keys{}, 2)
	must(t, err)
	defer c.Close()
	now := time.Now()
	c.sessions.now = func() time.Time { return now }
	rotate := func() { writeFile(t, file, cloud.NewIdentity()) }
	for i, step := range []struct {
		wait      time.Duration
		event     func()
		exchanges int
		want      Verdict
	}{
		{0, nil, 1, None},
		{29 * time.Minute, rotate, 1, None},
		{2 * time.Minute, nil, 2, None},
		{31 * time.Minute, func() { cloud.NewIdentity() }, 3, None}, // the renewal fails, and the keys still work
		{time.Second, nil, 3, None},
		{29 * time.Minute, nil, 4, Misconfigured},
		{exchangePause, rotate, 5, None},
		{0, cloud.ExpireSessions, 6, None},
		{time.Minute, cloud.RevokeSessions, 7, None},
		{time.Second, cloud.RevokeSessions, 7, Misconfigured}, // refusals cause no flood of exchanges
		{exchangePause, nil, 8, None},
	} {
		now = now.Add(step.wait)
		if step.event != nil {
			step.event()
		}
		err := c.Bucket("bucket").Probe(t.Context(), "")
		if VerdictOf(err) != step.want || (err == nil) != (step.want == None) || cloud.Exchanges() != step.exchanges {
			t.Fatalf("step %d: got %v after %d exchanges, want %s after %d", i, err, cloud.Exchanges(), step.want, step.exchanges)
		}
	}
}

func TestReadsPassACachingProxy(t *testing.T) {
	seen := make(chan http.Header, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case seen <- r.Header:
		default:
		}
		w.Header().Set("ETag", `"tag"`)
		w.Header().Set("Last-Modified", "Sun, 06 Nov 1994 08:49:37 GMT")
		w.Header().Set("Content-Length", "0")
	}))
	defer server.Close()
	p, _ := newPool(t)
	c, err := NewClient(p.network, &control.Remote{URL: server.URL}, Keys{Access: "a", Secret: "s"}, 1)
	must(t, err)
	defer c.Close()
	_, err = c.Bucket("bucket").Stat(t.Context(), "key", Read{})
	must(t, err)
	if h := <-seen; h.Get("Cache-Control") != "no-cache" || strings.Contains(h.Get("Authorization"), "cache-control") {
		t.Errorf("got %v, want an unsigned no-cache", h)
	}
}

func TestDefaultSTS(t *testing.T) {
	for _, c := range [][3]string{
		{amazonGlobal, "", "https://sts.amazonaws.com"},
		{amazonGlobal, "eu-west-1", "https://sts.eu-west-1.amazonaws.com"},
		{amazonGlobal, "x.test#", "https://sts.amazonaws.com"},
		{"s3.cn-northwest-1.amazonaws.com.cn", "cn-northwest-1", "https://sts.cn-northwest-1.amazonaws.com.cn"},
		{"store.test:9000", "eu-west-1", "https://store.test:9000"},
	} {
		if got := defaultSTS(&url.URL{Scheme: "https", Host: c[0]}, c[1]); got != c[2] {
			t.Errorf("%q: got %s", c, got)
		}
	}
}

func TestTwoKeysAreSealedAsEarlierReleasesReadThem(t *testing.T) {
	if got := (Keys{Access: "a", Secret: "s"}).encode(); !bytes.Equal(got, []byte("a\ns")) || purpose(&control.Remote{Name: "n", URL: "u"}) != "remote n u" {
		t.Errorf("got %q", got)
	}
}

func TestARemoteWithoutASecretHasNoKnownMessageKey(t *testing.T) {
	p, _ := newPool(t)
	c, err := NewClient(p.network, &control.Remote{URL: "http://store.test", RemoteAccess: control.RemoteAccess{Anonymous: true}}, Keys{}, 1)
	must(t, err)
	sealed, err := c.MessageKey().Seal(bytes.NewReader(noise(100)), "test", []byte("secret"))
	must(t, err)
	if _, err := (Keys{}).MessageKey().Open("test", sealed); err == nil {
		t.Error("anybody can open its messages")
	}
}
