package rootreset

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
)

// Reset is the content of the file.
type Reset struct {
	AccessKey string    `json:"access_key"`
	SecretKey string    `json:"secret_key"`
	By        string    `json:"by"` // the user of the operating system
	At        time.Time `json:"at"`
}

// File returns the path of a directory's request.
func File(dir string) string { return filepath.Join(dir, "root-key.reset") }

// Request generates a key, and leaves it for the next start of the node in dir. It replaces an earlier request.
func Request(fsys disk.FS, dir, by string, now time.Time) (Reset, error) {
	key, err := control.NewKey(rand.Reader, now.UnixMilli())
	if err != nil {
		return Reset{}, err
	}
	r := Reset{AccessKey: key.AccessKey, SecretKey: key.Secret, By: by, At: now.UTC()}
	text, err := json.Marshal(r)
	if err != nil {
		return Reset{}, err
	}
	return r, fsys.WriteFileSync(File(dir), append(text, '\n'))
}

// Pending returns the request in a directory, or nil.
func Pending(fsys disk.FS, dir string) (*Reset, error) {
	text, err := fsys.ReadFile(File(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	r := new(Reset)
	if err == nil {
		err = json.Unmarshal(text, r)
	}
	if err == nil {
		err = control.Check(r.command())
	}
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "%s is unusable; run 'ais key reset-root' again, or remove the file: %w", File(dir), err)
	}
	return r, nil
}

func (r *Reset) command() control.KeyPut {
	return control.KeyPut{Key: control.Key{AccessKey: r.AccessKey, Secret: r.SecretKey, Root: true, CreatedUnix: r.At.UnixMilli()}}
}

// Applier carries out a request on a running node.
type Applier struct {
	FS    disk.FS
	Dir   string
	Node  ais.NodeID
	Keep  string // an access key that is not removed, because every start sets it
	State control.Proposer
	Audit *auditlog.Log
	Log   *slog.Logger
}

// retryPause follows a failed attempt, usually one without a quorum.
const retryPause = 5 * time.Second

// Run tries until the request is carried out, and then waits until ctx ends.
func (a *Applier) Run(ctx context.Context, r *Reset) error {
	var removed []string // by all attempts
	for {
		keys, err := a.replaceKeys(ctx, r)
		removed = append(removed, keys...)
		if err == nil {
			break
		}
		if ctx.Err() == nil {
			a.Log.Warn("the root key is not reset yet", "err", err)
		}
		if flow.Sleep(ctx, retryPause) != nil {
			return nil
		}
	}
	a.report(ctx, r, removed)
	if err := a.finish(r); err != nil {
		a.Log.Error("cannot remove the request to reset the root key: remove it, or each start repeats the reset", "file", File(a.Dir), "err", err)
	}
	<-ctx.Done()
	return nil
}

// replaceKeys adds the key first. The last root key cannot be removed, and only then is this node's view known to be current.
func (a *Applier) replaceKeys(ctx context.Context, r *Reset) (removed []string, _ error) {
	if _, _, err := a.State.Propose(ctx, r.command()); err != nil {
		return nil, err
	}
	for _, k := range a.State.View().Keys() {
		if !k.Root || k.AccessKey == r.AccessKey || k.AccessKey == a.Keep {
			continue
		}
		if _, _, err := a.State.Propose(ctx, control.KeyDelete{AccessKey: k.AccessKey}); err != nil && !ais.IsKind(err, ais.NotFound) {
			return removed, err
		}
		removed = append(removed, k.AccessKey)
	}
	return removed, nil
}

// report writes to the node's log, and waits for the audit log.
func (a *Applier) report(ctx context.Context, r *Reset, removed []string) {
	a.Log.Warn("the root key was reset", "access_key", r.AccessKey, "removed", removed, "by", r.By)
	written := a.Audit.Append(&auditlog.Record{Time: time.Now().UTC(), Node: a.Node.String(), Operation: "ResetRootKey", Status: http.StatusOK,
		Sender: auditlog.Sender{Auth: "directory", Person: r.By},
		Params: map[string]string{"requested": r.At.Format(time.RFC3339)},
		Reply:  map[string]string{"access_key": r.AccessKey, "removed": strings.Join(removed, ",")}})
	if written == nil { // the log counts it as dropped
		return
	}
	select {
	case <-written:
	case <-ctx.Done(): // the log writes its queue before it stops
	}
}

// finish removes the file, unless it holds a newer request by now.
func (a *Applier) finish(r *Reset) error {
	current, err := Pending(a.FS, a.Dir)
	if err != nil || current == nil || current.AccessKey != r.AccessKey {
		return err
	}
	if err := a.FS.Remove(File(a.Dir)); err != nil {
		return err
	}
	return a.FS.SyncDir(a.Dir)
}
