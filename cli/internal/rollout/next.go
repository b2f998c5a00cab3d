package rollout

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// next returns the pod to replace, or the reason to wait. Both are nil when all pods are updated and ready.
func next(set *statefulSet, pods []*pod) (*pod, error) {
	if set.Status.ObservedGeneration != set.Metadata.Generation {
		return nil, errors.New("the StatefulSet has just changed")
	}
	var outdated []*pod
	var unready []string
	for _, p := range slices.Backward(pods) {
		if p.revision() != set.Status.UpdateRevision && !p.terminating() {
			outdated = append(outdated, p)
		}
		if !p.ready() {
			unready = append(unready, p.Metadata.Name)
		}
	}
	for _, p := range outdated {
		if !p.running() {
			return p, nil // this stops nothing, and the update may be what it needs to start
		}
	}
	if len(pods) != set.Spec.Replicas {
		return nil, fmt.Errorf("%d pods exist instead of %d", len(pods), set.Spec.Replicas)
	}
	for _, p := range outdated {
		othersReady := len(unready) == 0 || len(unready) == 1 && !p.ready()
		if !othersReady {
			continue
		}
		if set.Status.AvailableReplicas < len(pods)-len(unready) {
			return nil, errors.New("a pod has been ready for less than minReadySeconds")
		}
		return p, nil
	}
	if len(unready) > 0 {
		return nil, fmt.Errorf("not ready: %s", strings.Join(unready, ", "))
	}
	return nil, nil
}
