package kms

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

const (
	// rewrapEvery is long because a pass makes one call for each root key, and nothing but the retirement of a version waits for it.
	rewrapEvery      = time.Hour
	rewrapBackoffMax = 5 * time.Minute // between passes that fail
)

// FollowRotations keeps all root keys, unused ones too, wrapped by the newest version of their service's key. The primary
// runs it until ctx ends. A new root key of the cluster starts a pass at once.
func (k *Keys) FollowRotations(ctx context.Context) {
	if k.config.Service == nil {
		return
	}
	defer k.versions.Reset()
	defer k.unrewrapped.Store(nil)
	for backoff := checkEvery; ctx.Err() == nil; {
		view := k.config.State.View()
		if k.rewrapAll(ctx, view) {
			k.awaitPass(ctx, view, rewrapEvery)
			backoff = checkEvery
		} else {
			k.awaitPass(ctx, view, backoff)
			backoff = min(2*backoff, rewrapBackoffMax)
		}
	}
}

func (k *Keys) awaitPass(ctx context.Context, view *control.View, pause time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, pause)
	defer cancel()
	for rotation := len(view.Roots()); len(view.Roots()) == rotation; {
		next, err := k.config.State.Watch(ctx, view.Index())
		if err != nil {
			<-ctx.Done()
			return
		}
		view = next
	}
}

// rewrapAll reports whether the service has rewrapped or refused every key.
func (k *Keys) rewrapAll(ctx context.Context, view *control.View) bool {
	complete := true
	oldest := map[string]int{}
	var failure error
	var remediable *error
	for _, root := range view.KMSRoots() {
		version, err := k.rewrap(ctx, root)
		if ctx.Err() != nil {
			return false
		}
		if err != nil && !ais.IsKind(err, ais.NotFound) { // a deleted key has no versions to retire
			remediable = &err
		}
		if err != nil {
			failure = err
			version = 0
			complete = complete && isVerdict(err)
		}
		if other, ok := oldest[root.Name]; !ok || version < other {
			oldest[root.Name] = version
		}
	}
	for name, version := range oldest {
		k.versions.WithLabelValues(name).Set(float64(version))
	}
	k.unrewrapped.Store(remediable)
	if failure != nil {
		k.config.Log.Warn("cannot rewrap all root keys; ais_kms_key_version is 0 for their KMS keys", "last_error", failure)
	}
	return complete
}

func (k *Keys) rewrap(ctx context.Context, root control.KMSRoot) (version int, err error) {
	var wrapped string
	err = k.patiently(ctx, func(ctx context.Context) (err error) {
		wrapped, version, err = k.config.Service.Rewrap(ctx, root.Name, root.Wrapped)
		return err
	})
	if err != nil || wrapped == root.Wrapped {
		return version, err
	}
	err = k.patiently(ctx, func(ctx context.Context) error { // the old wrapping is about to be lost
		_, err := k.config.Service.Unwrap(ctx, root.Name, wrapped)
		return err
	})
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	_, _, err = k.config.State.Propose(ctx, control.KMSRootRewrap{Old: root.Wrapped, Wrapped: wrapped})
	return version, err
}

// patiently makes a call once the service is there and accepts its rate, so that a pass resumes where it has stopped.
func (k *Keys) patiently(ctx context.Context, call func(context.Context) error) error {
	for pause := time.Second; ; pause = min(2*pause, checkEvery) {
		if k.link.away() == nil {
			bounded, cancel := context.WithTimeout(ctx, callMax)
			err := call(bounded)
			cancel()
			if !isThrottled(err) {
				return err
			}
			k.unrewrapped.Store(&err)
		}
		if err := flow.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}
