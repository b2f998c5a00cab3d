package rollout

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// accountDir is where Kubernetes mounts a pod's service account.
const accountDir = "/var/run/secrets/kubernetes.io/serviceaccount"

// Kubernetes is a client of the API server, for one namespace.
type Kubernetes struct {
	client    *http.Client
	server    string
	namespace string
	tokenFile string // read for each request, because the kubelet renews it
}

// InPod returns a client with the service account of the pod in which this process runs.
func InPod(getenv func(string) string) (*Kubernetes, error) {
	host := getenv("KUBERNETES_SERVICE_HOST")
	if host == "" {
		return nil, errors.New("this command runs only in a Kubernetes pod: KUBERNETES_SERVICE_HOST is not set")
	}
	namespace, err := os.ReadFile(filepath.Join(accountDir, "namespace"))
	if err != nil {
		return nil, fmt.Errorf("service account: %w", err)
	}
	ca, err := os.ReadFile(filepath.Join(accountDir, "ca.crt"))
	if err != nil {
		return nil, fmt.Errorf("service account: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(ca) {
		return nil, errors.New("service account: ca.crt holds no certificate")
	}
	return &Kubernetes{
		client:    &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}},
		server:    "https://" + net.JoinHostPort(host, getenv("KUBERNETES_SERVICE_PORT")),
		namespace: strings.TrimSpace(string(namespace)),
		tokenFile: filepath.Join(accountDir, "token"),
	}, nil
}

// read returns a StatefulSet and its pods.
func (k *Kubernetes) read(ctx context.Context, name string) (*statefulSet, []*pod, error) {
	var set statefulSet
	path := "/apis/apps/v1/namespaces/" + k.namespace + "/statefulsets/" + url.PathEscape(name)
	if err := k.call(ctx, http.MethodGet, path, nil, &set); err != nil {
		return nil, nil, err
	}
	var labels []string
	for key, value := range set.Spec.Selector.MatchLabels {
		labels = append(labels, key+"="+value)
	}
	var list struct{ Items []*pod }
	err := k.call(ctx, http.MethodGet, k.podsPath()+"?labelSelector="+url.QueryEscape(strings.Join(labels, ",")), nil, &list)
	return &set, list.Items, err
}

// remove ends a pod. One that is not ready has used the disruption budget already, so it is deleted, unless it has
// changed since it was read.
func (k *Kubernetes) remove(ctx context.Context, p *pod) error {
	type object = map[string]any
	path := k.podsPath() + "/" + p.Metadata.Name
	if !p.ready() {
		unchanged := object{"preconditions": object{"resourceVersion": p.Metadata.ResourceVersion}}
		return k.call(ctx, http.MethodDelete, path, unchanged, &struct{}{})
	}
	eviction := object{
		"apiVersion":    "policy/v1",
		"kind":          "Eviction",
		"metadata":      object{"name": p.Metadata.Name},
		"deleteOptions": object{"preconditions": object{"uid": p.Metadata.UID}},
	}
	return k.call(ctx, http.MethodPost, path+"/eviction", eviction, &struct{}{})
}

func (k *Kubernetes) podsPath() string { return "/api/v1/namespaces/" + k.namespace + "/pods" }

func (k *Kubernetes) call(ctx context.Context, method, path string, in, out any) error {
	token, err := os.ReadFile(k.tokenFile)
	if err != nil {
		return fmt.Errorf("service account: %w", err)
	}
	var body bytes.Buffer
	if in != nil {
		if err := json.NewEncoder(&body).Encode(in); err != nil {
			return err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, k.server+path, &body)
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	request.Header.Set("Content-Type", "application/json")
	reply, err := k.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode >= http.StatusMultipleChoices {
		var refusal struct{ Message string }
		_ = json.NewDecoder(reply.Body).Decode(&refusal) // the status alone will do
		return fmt.Errorf("%s %s: %s: %s", method, request.URL.Path, reply.Status, refusal.Message)
	}
	return json.NewDecoder(reply.Body).Decode(out)
}
