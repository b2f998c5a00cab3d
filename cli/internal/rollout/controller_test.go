package rollout

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// describe returns a StatefulSet of three and its pods in JSON. Each pod is given as REVISION or REVISION:STATE.
func describe(pods string, observed int) (set, list string) {
	var items []string
	available := 0
	for i, word := range strings.Fields(pods) {
		revision, state, _ := strings.Cut(word, ":")
		ready, container, deleted := "True", "running", ""
		switch state {
		case "":
			available++
		case "unready":
			ready = "False"
		case "crashed":
			ready = "False"
			container = "waiting"
		case "terminating":
			deleted = "2026-01-01T00:00:00Z"
		}
		items = append(items, fmt.Sprintf(`{"metadata": {"name": "ais-%d", "deletionTimestamp": %q, "labels": {"controller-revision-hash": %q}},
			"status": {"conditions": [{"type": "Ready", "status": %q}], "containerStatuses": [{"name": "ais", "state": {%q: {}}}]}}`,
			i, deleted, revision, ready, container))
	}
	set = fmt.Sprintf(`{"metadata": {"generation": 2}, "spec": {"replicas": 3},
		"status": {"observedGeneration": %d, "updateRevision": "new", "availableReplicas": %d}}`, observed, available)
	return set, `{"items": [` + strings.Join(items, ",") + `]}`
}

func TestStepNeverStopsASecondPod(t *testing.T) {
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte("token\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	unsafe := errors.New("it has the last copy")
	for _, c := range []struct {
		pods    string
		lag     int // of the observed generation
		mayStop error
		request string
		status  string
	}{
		{pods: "new new new", status: "<nil>"},
		{pods: "new new new", lag: 1, status: "just changed"},
		{pods: "new new new:unready", status: "not ready: ais-2"},
		{pods: "old old old", request: "POST ais-2/eviction"},
		{pods: "old old new", request: "POST ais-1/eviction"},
		{pods: "old old old", mayStop: unsafe, status: "last copy"},
		{pods: "old old new:fresh", status: "minReadySeconds"},
		{pods: "old old old:terminating", status: "not ready: ais-2"},
		{pods: "old old", status: "2 pods exist"},
		{pods: "new:unready old old", status: "not ready: ais-0"},
		{pods: "new:crashed old old", status: "not ready: ais-0"},
		{pods: "old:unready old old", request: "DELETE ais-0"},
		{pods: "old:unready old old", mayStop: unsafe, status: "last copy"},
		{pods: "old:unready old:unready old", status: "not ready"},
		{pods: "old:crashed new:crashed old:unready", mayStop: unsafe, request: "DELETE ais-0"},
	} {
		set, list := describe(c.pods, 2-c.lag)
		requests := ""
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			answer := "{}"
			switch r.URL.Path {
			case "/apis/apps/v1/namespaces/storage/statefulsets/ais":
				answer = set
			case "/api/v1/namespaces/storage/pods":
				answer = list
			default:
				requests += r.Method + " " + strings.TrimPrefix(r.URL.Path, "/api/v1/namespaces/storage/pods/")
			}
			_, _ = io.WriteString(w, answer)
		}))
		controller := Controller{
			Kubernetes:  &Kubernetes{client: server.Client(), server: server.URL, namespace: "storage", tokenFile: token},
			StatefulSet: "ais",
			MayStop:     func(context.Context, string) error { return c.mayStop },
		}
		status := fmt.Sprint(controller.step(t.Context()))
		server.Close()
		if requests != c.request || !strings.Contains(status, c.status) {
			t.Errorf("%+v: got the request %q and the status %q", c, requests, status)
		}
	}
}
