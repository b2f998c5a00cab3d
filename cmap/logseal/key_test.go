package logseal

import (
	"bytes"
	"encoding/base64"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

const firstSecret, secondSecret = "the first secret", "the second secret"

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// hidden is in every secret of history. Its length keeps it aligned in base64.
const hidden = "hidden"

// history returns log entries with a secret in each kind of place.
func history() (entries [][]byte) {
	shared := bytes.Repeat([]byte(hidden), 6)[:32]
	root := control.Key{AccessKey: "root", Secret: hidden + `"<\>`, Root: true}
	rotated := control.Key{AccessKey: "rotated", Secret: hidden + "-2", Root: true}
	carried := control.KeyPut{Key: control.Key{AccessKey: "carried", Secret: hidden + "-3", Root: true}}
	settings := map[string]string{}
	for _, s := range control.Settings() {
		set, _, _ := initialized().Apply(2, control.ConfigSet{Values: map[string]string{string(s.Name): hidden}})
		if _, secrets := set.SplitSecrets(); len(secrets) > 0 {
			settings[string(s.Name)] = hidden
		}
	}
	for i, c := range []control.Command{
		control.ClusterInit{Cluster: 1},
		control.ClusterSecrets{Secrets: control.Secrets{CACert: []byte("public"), CAKey: shared, GossipKey: shared, TicketKey: shared}},
		control.KeyPut{Key: root},
		control.KeySwap{Old: []control.Key{root}, New: []control.Key{rotated}},
		control.SiteChange{Cluster: 2, Command: must(control.Encode(carried))},
		control.ConfigSet{Values: settings},
		control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Properties: map[string]string{"secret": "public"}}},
		control.XactionCreate{Xaction: control.Xaction{ID: "job", Kind: "vacuum"}},
		control.XactionUpdate{ID: "job", Revision: 8, State: control.XactionAborted, Error: "post http://host/" + hidden},
	} {
		entries = append(entries, must(control.EncodeProposal(control.ProposalID{byte(i + 1), '"', '{'}, c)))
	}
	return append(entries, nil)
}

func initialized() *control.View {
	v, _, _ := control.NewView().Apply(1, control.ClusterInit{Cluster: 1})
	return v
}

func replay(t *testing.T, entries [][]byte) (snapshot []byte) {
	v := control.NewView()
	for _, e := range entries {
		next, _, err := v.ApplyEntry(v.Index()+1, e)
		if next == nil {
			t.Fatal(err)
		}
		v = next
	}
	if _, ok := v.Key("rotated"); !ok || v.Xactions()[0].Error == "" {
		t.Fatal("the swap or the end of the job was refused")
	}
	return must(control.EncodeSnapshot(v))
}

func TestSealHidesTheSecretsAndOpenRestoresEveryByte(t *testing.T) {
	key := must(Generate(firstSecret))
	for _, plain := range append(history(), replay(t, history())) {
		sealed := must(key.Seal(plain))
		for _, spelling := range []string{hidden, base64.StdEncoding.EncodeToString([]byte(hidden))} {
			if bytes.Contains(sealed, []byte(spelling)) {
				t.Errorf("a secret is left in %s", sealed)
			}
		}
		if bytes.Count(sealed, []byte("public")) != bytes.Count(plain, []byte("public")) {
			t.Errorf("more than the secrets is hidden in %s", sealed)
		}
		if opened := must(key.Open(sealed)); !bytes.Equal(opened, plain) {
			t.Errorf("got %s, want %s", opened, plain)
		}
		if twice := must(key.Seal(sealed)); !bytes.Equal(must(key.Open(twice)), sealed) {
			t.Errorf("a secret that looks like a token is changed in %s", sealed)
		}
	}
}

// The node restarts before each entry, and a program without the secret then makes a snapshot.
func TestAReplayWithoutTheSecretCarriesTheSecrets(t *testing.T) {
	key := must(Generate(firstSecret))
	var log [][]byte
	for _, entry := range history() {
		key = key.wrappings.Unwrap(firstSecret)
		for _, stored := range log {
			must(key.Open(stored))
		}
		log = append(log, must(key.Seal(entry)))
	}
	carried := replay(t, log)
	must(control.DecodeSnapshot(carried))
	got := must(must(Find(carried)).Unwrap(firstSecret).Open(carried))
	if want := replay(t, history()); !bytes.Equal(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEachSharedSecretOpensTheKey(t *testing.T) {
	key := must(must(Generate(firstSecret + "\n")).Share(secondSecret))
	wrappings := must(Find(must(key.Seal(history()[1]))))
	for secret, want := range map[string]bool{firstSecret: true, secondSecret: true, "another secret": false, "": false} {
		if got := wrappings.Unwrap(secret) != nil; got != want {
			t.Errorf("%q opens the key: got %t, want %t", secret, got, want)
		}
	}
}
