package node

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"regexp"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/mountpath/volume/format"
)

const (
	tapMarker  = "bytes that anybody could read..."
	tapName    = "a-confidential-name"
	copiedSize = 1 << 20
	codedSize  = 5 << 20
)

// tappedCluster is three targets and a proxy, whose traffic passes a wiretap.
type tappedCluster struct {
	*cachedBucket // for its requests
	tap           *wiretap
}

func startTappedCluster(t *testing.T) *tappedCluster {
	r := &cacheRig{http: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	c := &tappedCluster{&cachedBucket{cacheRig: r, t: t}, newWiretap(t)}
	for i := range 4 {
		cfg := aside(t, "node")
		if cfg.Mountpaths = cfg.Mountpaths[:1]; i > 0 {
			cfg.Join = []string{r.nodes[0].cfg.Listen}
		}
		if i == 3 {
			cfg.Roles, cfg.Mountpaths = ais.RoleProxy, nil
		}
		c.tap.watch(cfg.Cluster)
		m := realMachine()
		m.Network = c.tap
		r.nodes = append(r.nodes, startIn(t, cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Machine: m}))
		t.Cleanup(r.nodes[i].stop)
	}
	r.root = r.clientOf(t, testKey, testSecret)
	c.configure("cluster.lease", "20s")
	r.awaitSettled(t)
	for name, policy := range map[string]string{"copied": "copies=2", "coded": "ec=2+1", "copied-sse": "copies=2", "coded-sse": "ec=2+1"} {
		_, err := r.root.CreateBucket(t.Context(), api.BucketCreate{Name: name, Policy: policy})
		mustSucceed(t, err)
	}
	const rule = `<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>` +
		`</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`
	for _, name := range []string{"copied-sse", "coded-sse"} {
		c.want(200, c.send(r.nodes[3], "PUT", "/"+name+"?encryption", []byte(rule), "Content-MD5", contentMD5([]byte(rule))))
	}
	return c
}

func (c *tappedCluster) configure(key, value string) {
	cacheEventually(c.t, "a change of "+key, func() error {
		_, err := c.root.ChangeConfig(c.t.Context(), api.SettingsChange{key: &value})
		return err
	})
}

func (c *tappedCluster) encrypt(on bool) {
	c.configure("cluster.encrypt_data", fmt.Sprint(on))
	c.awaitStatus(!on)
}

// awaitStatus waits until the status of each node shows the setting.
func (c *tappedCluster) awaitStatus(plain bool) {
	for _, n := range c.nodes {
		cacheEventually(c.t, "the status", func() error {
			status, err := n.client.Cluster(c.t.Context())
			if err == nil && status.PlainData != plain {
				err = fmt.Errorf("got plain_data %v", status.PlainData)
			}
			return err
		})
	}
}

func marked(size int) []byte { return bytes.Repeat([]byte(tapMarker), size/len(tapMarker)) }

// transfer is a request, and how often its body must at least be visible while data is plain.
type transfer struct {
	name    string
	size    int
	visible float64
	do      func()
}

// transfers store objects through the proxy, and read them through it and through each target.
func (c *tappedCluster) transfers(suffix string, headers, readHeaders []string) (all []transfer) {
	proxy := c.nodes[3]
	for _, b := range []struct {
		name           string
		size           int
		put, targetGet float64
	}{{"copied", copiedSize, 2, 0}, {"coded", codedSize, 1.5, 0.5}} {
		key, body := b.name+suffix+"/"+tapName, marked(b.size)
		add := func(name string, visible float64, do func()) {
			all = append(all, transfer{b.name + suffix + ": " + name, b.size, visible, do})
		}
		add("PUT", b.put, func() { c.want(200, c.send(proxy, "PUT", "/"+key, body, headers...)) })
		add("GET", 1, func() { c.wantBody(body, c.send(proxy, "GET", "/"+key, nil, readHeaders...)) })
		for i, n := range c.nodes[:3] {
			add(fmt.Sprint("GET at target ", i), b.targetGet, func() { c.wantBody(body, c.send(n, "GET", "/"+key, nil, readHeaders...)) })
		}
		add("part", b.put, func() {
			created := c.want(200, c.send(proxy, "POST", "/"+key+"?uploads", nil, headers...))
			id := regexp.MustCompile(`<UploadId>(.*)</UploadId>`).FindSubmatch(created.body)[1]
			c.want(200, c.send(proxy, "PUT", fmt.Sprintf("/%s?partNumber=1&uploadId=%s", key, id), body, readHeaders...))
		})
		if headers == nil {
			rest := "/v1/objects/" + key + "?redirect=false"
			add("REST PUT", b.put, func() { c.want(200, c.send(proxy, "PUT", rest, body)) })
			add("REST GET", 1, func() { c.wantBody(body, c.send(proxy, "GET", rest, nil)) })
		}
	}
	return all
}

// wantOnlyTLS fails if a transfer puts anything but TLS records on the wire.
func (c *tappedCluster) wantOnlyTLS(transfers []transfer) {
	c.t.Helper()
	for _, x := range transfers {
		x.do()
		if !c.tap.onlyTLS() || c.tap.count([]byte(tapMarker)) > 0 {
			c.t.Fatalf("%s: bytes have travelled outside TLS", x.name)
		}
		c.tap.forget()
	}
}

// secrets are what no transfer of a marked body may show.
func secrets(size int) map[string][]byte {
	body := marked(size)
	sum := md5.Sum(body)
	payloadHash, _ := format.HashPayload(body[:min(size, ais.ExtentMax)], nil)
	return map[string][]byte{
		"the name": []byte(tapName), "the access key": []byte(testKey), "the secret key": []byte(testSecret), "a header": []byte("Content-Length"),
		"the MD5": sum[:], "the ETag": []byte(hex.EncodeToString(sum[:])),
		"a block table":        binary.LittleEndian.AppendUint64(nil, format.HashBlock(body[:ais.BlockSize])),
		"the head of a record": binary.LittleEndian.AppendUint64(nil, payloadHash),
	}
}

func TestPlainData(t *testing.T) {
	c := startTappedCluster(t)
	step := func(name string, f func()) {
		t.Run(name, func(sub *testing.T) {
			c.t = sub
			f()
		})
	}
	step("encrypted by default", func() { c.wantOnlyTLS(c.transfers("", nil, nil)) })
	step("only an administrator sets it", c.refusesOperator)
	step("server-side encryption", func() {
		c.configure("cluster.encrypt_data", "false")
		c.awaitStatus(true)
		key := bytes.Repeat([]byte{7}, 32)
		const sse = "X-Amz-Server-Side-Encryption"
		customer := []string{sse + "-Customer-Algorithm", "AES256", sse + "-Customer-Key", base64Of(key), sse + "-Customer-Key-Md5", contentMD5(key)}
		c.wantOnlyTLS(c.transfers("-sse", nil, nil))
		c.wantOnlyTLS(c.transfers("", []string{sse, "AES256"}, nil))
		c.wantOnlyTLS(c.transfers("", []string{sse, "aws:kms"}, nil))
		c.wantOnlyTLS(c.transfers("", customer, customer))
	})
	step("plain", func() {
		for _, x := range c.transfers("", nil, nil) {
			x.do()
			if got := float64(c.tap.count([]byte(tapMarker))*len(tapMarker)) / float64(x.size); got < 0.9*x.visible {
				c.t.Errorf("%s: the body was visible %.2f times, want %.1f", x.name, got, x.visible)
			}
			for what, secret := range secrets(x.size) {
				if c.tap.count(secret) > 0 {
					c.t.Errorf("%s: %s was visible", x.name, what)
				}
			}
			c.tap.forget()
		}
	})
	step("switching under load", c.switchesUnderLoad)
	step("encrypted again", func() {
		c.encrypt(true)
		c.tap.forget()
		for _, x := range c.transfers("", nil, nil) {
			x.do()
			if c.tap.count([]byte(tapMarker)) > 0 {
				c.t.Errorf("%s: the body was visible", x.name)
			}
		}
	})
}

func (c *tappedCluster) refusesOperator() {
	ctx := c.t.Context()
	user, err := c.root.CreateUser(ctx, api.UserCreate{Name: "olga", Policies: &[]string{"operator"}})
	mustSucceed(c.t, err)
	operator := c.clientOf(c.t, user.AccessKey, user.SecretKey)
	status, err := operator.Cluster(ctx)
	mustSucceed(c.t, err)
	_, err = operator.ChangeConfig(ctx, api.SettingsChange{"cluster.brake": new("50%")})
	mustSucceed(c.t, err)
	for _, value := range []*string{new("false"), new("true"), nil} {
		change := api.SettingsChange{"cluster.brake": new("40%"), "cluster.encrypt_data": value}
		_, ofCluster := operator.ChangeConfig(ctx, change)
		_, ofNode := operator.ChangeNodeConfig(ctx, status.Nodes[0].ID, change)
		if !ais.IsKind(ofCluster, ais.Denied) || !ais.IsKind(ofNode, ais.Denied) {
			c.t.Errorf("got %v and %v, want two refusals", ofCluster, ofNode)
		}
	}
}

func (c *tappedCluster) switchesUnderLoad() {
	ctx, stop := context.WithCancel(c.t.Context())
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()
	var rounds atomic.Int64
	for bucket, size := range map[string]int{"copied": 3 * copiedSize, "coded": codedSize} {
		clients.Go(func() {
			body := randomContent(size)
			for ; ctx.Err() == nil; rounds.Add(1) {
				body[size/2]++
				put := c.send(c.nodes[3], "PUT", "/"+bucket+"/load", body)
				got := c.send(c.nodes[rounds.Load()%4], "GET", "/"+bucket+"/load", nil)
				if put.StatusCode != 200 || !bytes.Equal(got.body, body) {
					c.t.Errorf("%s: got the statuses %d and %d, and %d bytes; want what was stored", bucket, put.StatusCode, got.StatusCode, len(got.body))
				}
				c.tap.forget()
			}
		})
	}
	for i := range 6 {
		c.encrypt(i%2 == 0)
		goal := rounds.Load() + 2
		cacheEventually(c.t, "more requests", func() error {
			if rounds.Load() < goal {
				return io.ErrNoProgress
			}
			return nil
		})
	}
}
