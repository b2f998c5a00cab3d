package kms

import (
	"context"
	"time"

	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/program/flow"
)

// rewrapEvery is long because a pass makes one call for each root key, and nothing but the retirement of a version waits for it.
const rewrapEvery = time.Hour

// FollowRotations keeps all root keys, unused ones too, wrapped by the newest version of their service's key. The primary
// runs it until ctx ends. A new root key of the cluster starts a pass at once.
func (k *Keys) FollowRotations(ctx context.Context) {
	if k.config.Service == nil {
		return
	}
	defer k.versions.Reset()
	for ctx.Err() == nil {
		view := k.config.State.View()
		if k.rewrapAll(ctx, view) {
			k.awaitPass(ctx, view)
		} else {
			flow.Pause(ctx, checkEvery, nil)
		}
	}
}

func (k *Keys) awaitPass(ctx context.Context, view *control.View) {
	ctx, cancel := context.WithTimeout(ctx, rewrapEvery)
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
	for _, root := range view.KMSRoots() {
		if ctx.Err() != nil || k.link.away() != nil {
			return false
		}
		version, err := k.rewrap(ctx, root)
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
	if failure != nil {
		k.config.Log.Warn("cannot rewrap all root keys; ais_kms_key_version is 0 for their KMS keys", "last_error", failure)
	}
	return complete
}

func (k *Keys) rewrap(ctx context.Context, root control.KMSRoot) (version int, err error) {
	ctx, cancel := context.WithTimeout(ctx, callMax)
	defer cancel()
	wrapped, version, err := k.config.Service.Rewrap(ctx, root.Name, root.Wrapped)
	if err != nil || wrapped == root.Wrapped {
		return version, err
	}
	if _, err := k.config.Service.Unwrap(ctx, root.Name, wrapped); err != nil { // the old wrapping is about to be lost
		return 0, err
	}
	_, _, err = k.config.State.Propose(ctx, control.KMSRootRewrap{Old: root.Wrapped, Wrapped: wrapped})
	return version, err
}
