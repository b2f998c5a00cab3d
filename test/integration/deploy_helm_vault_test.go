package integration

import (
	"strings"
	"testing"

	aisnode "github.com/ais/ais/ais/node"
)

func TestDeployHelmWithVault(t *testing.T) {
	t.Parallel()
	objects := renderChart(t, "--set=auth.existingSecret=keys,vault.address=https://vault.invalid,vault.role=ais,vault.caSecret=ca",
		"--set=vault.namespace=team,vault.transitMount=keys,vault.authMount=k8s")
	pod := objects["StatefulSet/store-ais"].Spec.Template.Spec
	if _, ok := objects["ServiceAccount/"+pod.Account]; !ok {
		t.Errorf("the pods' service account %q is not created", pod.Account)
	}
	env := map[string]string{"AIS_DIR": t.TempDir()}
	for _, e := range pod.Containers[0].Env {
		if strings.HasPrefix(e.Name, "AIS_VAULT_") {
			env[e.Name] = e.Value
		}
	}
	mounts := map[string]string{}
	for _, m := range pod.Containers[0].Mounts {
		mounts[m.Name] = m.Path
	}
	got, err := aisnode.ReadConfig(aisnode.Sources{Getenv: func(name string) string { return env[name] }})
	want := aisnode.VaultConfig{Address: "https://vault.invalid", CAFile: mounts["vault"] + "/ca.crt", Namespace: "team", TransitMount: "keys",
		AuthMount: "k8s", KubernetesRole: "ais", KubernetesTokenFile: mounts["vault"] + "/token"}
	if err != nil || got.Vault != want {
		t.Errorf("got %+v, %v, want %+v", got.Vault, err, want)
	}
}
