package control

import (
	"bytes"
	"encoding/hex"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/ais/ais"
)

// goldenCommands are the bytes of every kind of command: logs hold them, so they are read for ever.
var goldenCommands = []string{
	`{"v":1,"kind":"cluster.init","body":{"cluster":"00000000000000c1","hash_seed":"fedcba9876543210","created":1000}}`,
	`{"v":1,"kind":"key.put","body":{"key":{"access_key":"root-key","secret":"root-secret","root":true,"created":1000}}}`,
	`{"v":1,"kind":"bucket.create","body":{"bucket":{"id":0,"name":"photos","created":1000,"owner":"root-key","policy":"","versioning":0}}}`,
	`{"v":1,"kind":"bucket.update","body":{"bucket":{"id":3,"name":"photos","created":1000,"owner":"root-key","policy":"copies=3","versioning":1,"min_copies":2,"properties":{"cors":"é","lifecycle":"<a>&</a>"},"revision":3}}}`,
	`{"v":1,"kind":"config.set","body":{"values":{"bucket.policy":"copies=1","checksum.verify_get":"false"}}}`,
	`{"v":1,"kind":"config.set","body":{"node":"00000000000000a1","values":{"volume.size":"64MiB"}}}`,
	`{"v":1,"kind":"bucket.delete","body":{"id":4,"revision":4}}`,
	`{"v":1,"kind":"bucket.undelete","body":{"id":4,"revision":10}}`,
	`{"v":1,"kind":"bucket.deleted","body":{"id":4,"revision":12}}`,
	`{"v":1,"kind":"key.delete","body":{"access_key":"second"}}`,
	`{"v":1,"kind":"config.unset","body":{"names":["checksum.verify_get"]}}`,
	`{"v":1,"kind":"primary.begin","body":{"node":"00000000000000a1","seat":"00000000000001a1","term":2}}`,
	`{"v":1,"kind":"cluster.secrets","body":{"ca_cert":"Y2VydGlmaWNhdGU=","ca_key":"a2V5","gossip_key":"AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=","ticket_key":"AgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgI="}}`,
	`{"v":1,"kind":"node.join","body":{"node":{"id":"00000000000000a1","roles":"proxy,target","zone":"rack","weight":8,"state":"alive","since":0,"epoch":1,"seat":"00000000000001a1","addresses":{"public":"h:1","cluster":"h:2","gossip":"h:3"},"versions":{"format":1,"wire":1,"command":1,"program":"1.0 <é>"}}}}`,
	`{"v":1,"kind":"node.join","body":{"node":{"id":"00000000000000a2","roles":"proxy,target","zone":"rack","weight":8,"state":"alive","since":0,"epoch":1,"seat":"00000000000001a2","addresses":{"public":"h:1","cluster":"h:2","gossip":"h:3"},"versions":{"format":1,"wire":1,"command":1,"program":"1.0 <é>"}}}}`,
	`{"v":1,"kind":"node.join","body":{"node":{"id":"00000000000000a3","roles":"proxy","zone":"rack","weight":0,"state":"alive","since":0,"epoch":1,"seat":"00000000000001a3","addresses":{"public":"h:1","cluster":"h:2","gossip":"h:3"},"versions":{"format":1,"wire":1,"command":1,"program":"1.0 <é>"}}}}`,
	`{"v":1,"kind":"map.settle","body":{"version":4}}`,
	`{"v":1,"kind":"node.start","body":{"starts":[{"id":"00000000000000a2","epoch":2,"seat":"00000000000001a2","addresses":{"public":"h:4","cluster":"","gossip":""},"versions":{"format":1,"wire":1,"command":1,"program":"1.1"},"weight":0}]}}`,
	`{"v":1,"kind":"node.weight","body":{"changes":[{"id":"00000000000000a2","weight":16}]}}`,
	`{"v":1,"kind":"node.zone","body":{"id":"00000000000000a2","zone":"other"}}`,
	`{"v":1,"kind":"node.state","body":{"changes":[{"id":"00000000000000a2","epoch":2,"state":"down"},{"id":"00000000000000a3","epoch":0,"state":"out"}]}}`,
	`{"v":1,"kind":"map.cut","body":{"version":7}}`,
	`{"v":1,"kind":"node.remove","body":{"id":"00000000000000a3"}}`,
	`{"v":1,"kind":"xaction.create","body":{"xaction":{"id":"g4","key":"request-1","kind":"rebalance","scope":{},"state":"pending","progress":{"objects":0,"bytes":0},"created":3000,"revision":0}}}`,
	`{"v":1,"kind":"xaction.create","body":{"xaction":{"id":"NGxmOthtE","kind":"resilver","scope":{"bucket":3,"target":"00000000000000a2","mountpath":"000000000000000f","volume":"9223372036854775809"},"parameters":{"why":"<asked>"},"state":"pending","progress":{"objects":0,"bytes":0},"created":3000,"revision":0}}}`,
	`{"v":1,"kind":"xaction.update","body":{"id":"NGxmOthtE","revision":38,"state":"assigned","node":"00000000000000a2","time":4000}}`,
	`{"v":1,"kind":"xaction.update","body":{"id":"NGxmOthtE","revision":39,"state":"running","progress":{"objects":1,"bytes":2,"objects_total":3,"bytes_total":4,"checkpoint":"slot 7"},"time":4001}}`,
	`{"v":1,"kind":"xaction.update","body":{"id":"g4","revision":36,"state":"failed","error":"no source","time":5000}}`,
	`{"v":1,"kind":"xaction.forget","body":{"id":"g4"}}`,
	`{"v":2,"kind":"bucket.delete","body":{"id":15,"revision":43,"node":"00000000000000a1","epoch":1}}`,
	`{"v":1,"kind":"cluster.level","body":{"level":1}}`,
	`{"v":1,"kind":"map.touch","body":{}}`,
	`{"v":1,"kind":"node.forget","body":{"id":"00000000000000a2"}}`,
	`{"v":1,"kind":"node.unlease","body":{"ids":["00000000000000a4"]}}`,
	`{"v":1,"kind":"cluster.seal","body":{"seal":{"wrapped":"d3JhcHBlZA=="}}}`,
	`{"v":1,"kind":"policy.put","body":{"policy":{"name":"look","document":"{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:ListBucket\",\"Resource\":\"*\"}}"}}}`,
	`{"v":1,"kind":"group.put","body":{"group":{"name":"staff","policies":["look"],"inline":{"own":"{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:ListBucket\",\"Resource\":\"*\"}}"}}}}`,
	`{"v":1,"kind":"user.put","body":{"user":{"name":"alice","id":"a1","display_name":"Alice <é>","email":"alice@example.org","groups":["staff"],"policies":["look"],"inline":{"own":"{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:ListBucket\",\"Resource\":\"*\"}}"},"created":6000}}}`,
	`{"v":1,"kind":"user.put","body":{"user":{"name":"bob","id":"a1","created":0}}}`,
	`{"v":1,"kind":"user.put","body":{"user":{"name":"bob","id":"b2","created":0}}}`,
	`{"v":2,"kind":"key.put","body":{"key":{"access_key":"alice-key","secret":"","created":6000,"user":"alice","sealed":"c2VhbGVk","disabled":true}}}`,
	`{"v":2,"kind":"key.put","body":{"key":{"access_key":"bob-key","secret":"","created":0,"user":"bob","sealed":"c2VhbGVk"}}}`,
	`{"v":1,"kind":"policy.delete","body":{"name":"look"}}`,
	`{"v":1,"kind":"group.delete","body":{"name":"staff"}}`,
	`{"v":1,"kind":"user.delete","body":{"name":"bob"}}`,
	`{"v":1,"kind":"group.put","body":{"group":{"name":"empty"}}}`,
	`{"v":1,"kind":"group.delete","body":{"name":"empty"}}`,
	`{"v":1,"kind":"policy.put","body":{"policy":{"name":"idle","document":"{\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"s3:ListBucket\",\"Resource\":\"*\"}}"}}}`,
	`{"v":1,"kind":"policy.delete","body":{"name":"idle"}}`,
	`{"v":1,"kind":"root.put","body":{"root":{"number":1,"wrapped":"d3JhcHBlZA==","created":7000}}}`,
	`{"v":1,"kind":"remote.put","body":{"remote":{"name":"old","url":"https://host","region":"eu","ca":"PEM","sealed":"c2VhbGVk","created":8000}}}`,
	`{"v":1,"kind":"provider.put","body":{"provider":{"name":"p","kind":"oidc","url":"https://host","rules":[{"match":{"sub":"*"},"policies":["readonly"]}],"client_id":"c","sealed":"cw==","created":1}}}`,
	`{"v":1,"kind":"provider.delete","body":{"name":"p"}}`,
	`{"v":1,"kind":"login.put","body":{"login":{"key":"login/A","provider":"p","name":"n","display_name":"N","claims":{"sub":["n"]},"expires":3},"revision":4,"now":2,"extend":true}}`,
	`{"v":1,"kind":"login.update","body":{"provider":"p","name":"n","claims":{"sub":["n"]}}}`,
	`{"v":1,"kind":"remote.delete","body":{"name":"old"}}`,
	`{"v":1,"kind":"site.link","body":{"link":{"remote":"old","progress":"p","revision":3},"remove":true}}`,
	`{"v":1,"kind":"site.change","body":{"cluster":"00000000000000c2","seen":3,"sent":4,"received":5,"item":{"name":"group/g","digest":"d"},"command":{"v":1,"kind":"group.delete","body":{"name":"g"}}}}`,
	`{"v":1,"kind":"replication.update","body":{"bucket":4,"replication":{"bound":5,"revision":6,"due":true,"progress":"p"},"job":"j","token":7}}`,
	`{"v":1,"kind":"receipt.put","body":{"bucket":4,"receipt":{"from":"5","prefix":"p/","serial":"7","note":"n","map":8,"governs":9},"replaces":{"from":"5","serial":"6","map":8,"lapsed":true},"first":true}}`,
	`{"v":1,"kind":"receipt.lapse","body":{"bucket":4,"from":"5"}}`,
	`{"v":1,"kind":"bucket.remove","body":{"id":2,"revision":3,"time":5}}`,
	`{"v":1,"kind":"bucket.restore","body":{"id":2,"revision":3,"name":"photos","time":5}}`,
	`{"v":1,"kind":"bucket.written","body":{"id":2,"time":5}}`,
	`{"v":2,"kind":"bucket.create","body":{"bucket":{"id":0,"name":"logs","created":0,"owner":"","policy":"","versioning":0,"compression":"zstd"}}}`,
	`{"v":4,"kind":"bucket.update","body":{"bucket":{"id":3,"name":"logs","created":0,"owner":"","policy":"","versioning":0,"expect_write":60,"written":5}}}`,
	`{"v":1,"kind":"notice.add","body":{"to":"ops","number":2,"warnings":["w"],"body":"b"}}`,
	`{"v":1,"kind":"notice.sent","body":{"number":2}}`,
	`{"v":1,"kind":"bucket.erase","body":{"id":2,"revision":3}}`,
	`{"v":1,"kind":"bucket.convert","body":{"id":4,"change":9,"step":"switch"}}`,
	`{"v":1,"kind":"device.create","body":{"name":"vm","serial":"0123456789abcdef","size":8192,"chunk_size":4096,"copies":2,"created":9000,"access":{"initiators":["iqn.a"],"chap_user":"u","sealed":"c2VhbGVk"},"source":{"device":3,"layer":1}}}`,
	`{"v":1,"kind":"device.update","body":{"id":4,"revision":5,"size":8192,"access":{}}}`,
	`{"v":1,"kind":"device.claim","body":{"id":4,"token":5,"node":"00000000000000a1","epoch":2,"renew":true}}`,
	`{"v":1,"kind":"device.step","body":{"id":4,"step":"trimmed","seen":7}}`,
	`{"v":1,"kind":"device.snapshot","body":{"id":4,"name":"s","created":9000}}`,
	`{"v":1,"kind":"device.rollback","body":{"id":4,"token":5,"base":1}}`,
	`{"v":1,"kind":"device.unsnapshot","body":{"id":4,"name":"s"}}`,
	`{"v":1,"kind":"block.announce","body":{"endpoint":{"node":"00000000000000a1","epoch":2,"portal":"h:4","access":"h:5"}}}`,
	`{"v":3,"kind":"key.put","body":{"key":{"access_key":"k","secret":"","created":1,"user":"u","sealed":"cw==","disabled":true,"disabled_by_owner":true,"expires":2,"policy":"{}"}}}`,
	`{"v":2,"kind":"user.put","body":{"user":{"name":"u","id":"u1","created":0,"quota_bytes":1,"quota_objects":2}}}`,
	`{"v":3,"kind":"bucket.update","body":{"bucket":{"id":3,"name":"photos","created":0,"owner":"","policy":"","versioning":0,"revision":3},"owner":"u1"}}`,
	`{"v":1,"kind":"key.swap","body":{"by":"k","old":[{"access_key":"k","secret":"","created":1}],"new":[{"access_key":"l","secret":"","created":2}],"max":3}}`,
	`{"v":1,"kind":"quota.keep","body":{"bucket":"photos","bytes":1,"objects":2}}`,
	`{"v":2,"kind":"provider.put","body":{"provider":{"name":"p","kind":"ldap","url":"","quota_bytes":1,"quota_objects":2,"created":0}}}`,
	`{"v":1,"kind":"signon.switch","body":{"name":"p:n","disabled":true}}`,
	`{"v":1,"kind":"signon.delete","body":{"name":"p:n"}}`,
	`{"v":4,"kind":"key.put","body":{"key":{"access_key":"k","secret":"","created":0,"parent":"j","login":"login/A","superseded":true}}}`,
	`{"v":1,"kind":"root.rewrap","body":{"number":1,"old":"b2xk","wrapped":"bmV3"}}`,
	`{"v":1,"kind":"kms.put","body":{"root":{"name":"a","rotation":1,"wrapped":"old"}}}`,
	`{"v":1,"kind":"kms.rewrap","body":{"old":"old","wrapped":"new"}}`,
	`{"v":1,"kind":"node.capacity","body":{"id":"00000000000000a1","capacity":900}}`,
	`{"v":2,"kind":"remote.put","body":{"remote":{"name":"new","url":"https://host","sealed":"cw==","created":1,"anonymous":true,"has_session_token":true,` +
		`"web_identity_file":"/f","role_arn":"r","sts_url":"https://sts","virtual_host":true,"proxy":"http://proxy","has_proxy_login":true}}}`,
}

func TestCommandGolden(t *testing.T) {
	seen := map[string]bool{}
	kinds := map[Kind]bool{}
	remote := Remote{Name: "old", URL: "https://host", Region: "eu", CA: "PEM", Sealed: []byte("sealed"), CreatedUnix: 8000}
	for _, c := range append(append(everyScript(), deviceCommands()...), RemotePut{remote}, RemoteDelete{"old"}, ReplicationUpdate{4, Replication{5, 6, true, "p"}, "j", 7}, BucketConvert{ID: 4, Change: 9, Step: ConvertSwitch},
		ProviderPut{Provider{Name: "p", Sealed: []byte("s"), CreatedUnix: 1, ProviderSettings: ProviderSettings{Kind: "oidc", URL: "https://host", ClientID: "c",
			Rules: []ProviderRule{{Match: map[string]string{"sub": "*"}, Policies: []string{"readonly"}}}}}}, ProviderDelete{"p"},
		LoginPut{Login{"login/A", "p", "n", "N", Claims{"sub": {"n"}}, 3}, 4, 2, true}, LoginUpdate{"p", "n", Claims{"sub": {"n"}}, false}, LoginUpdate{"p", "", nil, true},
		SiteLinkPut{SiteLink{"old", "p", 3}, true}, SiteChange{0xc2, 3, 4, 5, SiteItem{"group/g", "d"}, []byte(`{"v":1,"kind":"group.delete","body":{"name":"g"}}`)},
		KeyPut{Key{AccessKey: "k", CreatedUnix: 1, User: "u", Sealed: []byte("s"), Disabled: true, DisabledByOwner: true, ExpiryUnix: 2, Policy: "{}"}},
		UserPut{User{Name: "u", ID: "u1", QuotaBytes: 1, QuotaObjects: 2}},
		ReceiptPut{4, Receipt{5, "p/", 7, "n", 8, 9, false}, Receipt{From: 5, Serial: 6, Map: 8, Lapsed: true}, true}, ReceiptLapse{4, 5},
		BucketUpdate{Bucket: ais.Bucket{ID: 3, Name: "photos", Revision: 3}, Owner: "u1"},
		KeySwap{"k", []Key{{AccessKey: "k", CreatedUnix: 1}}, []Key{{AccessKey: "l", CreatedUnix: 2}}, 3},
		BucketFreeze{2, "s", 1, 3}, BucketThaw{2, 9, "s", 5}, BucketUnsnapshot{2, "s"}, BucketCut{2},
		BucketRemove{2, 3, 5}, BucketRestore{2, 3, "photos", 5}, BucketErase{2, 3},
		NoticeAdd{"ops", 2, []string{"w"}, "b"}, NoticeSent{2},
		ArchiveRenew{"w"},
		ImportNote{"old", map[string]string{"user ann": "1 2"}},
		NodeDisks{0xa1, []Disk{{1, true, 900}}}, DeparturePlan{Departure{0xa1, 1}, true}, AutoSet{Auto{2, 4, true, 7, true, 5}},
		BucketWritten{2, 5}, BucketCreate{ais.Bucket{Name: "logs", Compression: "zstd"}},
		BucketUpdate{Bucket: ais.Bucket{ID: 3, Name: "logs", ExpectWriteSeconds: 60, WrittenUnix: 5}},
		SignOnSwitch{"p:n", true}, SignOnDelete{"p:n"}, KeyPut{Key{AccessKey: "k", Parent: "j", Login: "login/A", Superseded: true}},
		KMSRootPut{KMSRoot{"a", 1, "old"}}, KMSRootRewrap{"old", "new"},
		QuotaKeep{"photos", 1, 2}, ProviderPut{Provider{Name: "p", ProviderSettings: ProviderSettings{Kind: "ldap", QuotaBytes: 1, QuotaObjects: 2}}},
		RemotePut{Remote{Name: "new", URL: "https://host", Sealed: []byte("s"), CreatedUnix: 1,
			RemoteAccess: RemoteAccess{true, true, "/f", "r", "https://sts", true, "http://proxy", true}}},
		RootRewrap{1, []byte("old"), []byte("new")}, NodeCapacity{0xa1, 900}) {
		kinds[c.Kind()] = true
		b, err := Encode(c)
		if err != nil {
			t.Fatalf("encode %s: %v", c.Kind(), err)
		}
		seen[string(b)] = true
		back, err := Decode(b)
		if err != nil || !reflect.DeepEqual(back, c) {
			t.Errorf("decode %s: got %+v, %v, want %+v", b, back, err, c)
		}
	}
	for _, want := range goldenCommands {
		if !seen[want] {
			t.Errorf("no command encodes as the golden\n%s", want)
		}
		if _, err := Decode([]byte(want)); err != nil {
			t.Errorf("decode the golden %s: %v", want, err)
		}
	}
	for i := range knownKinds {
		if row := &knownKinds[i]; !kinds[row.kind] || row.version < 1 {
			t.Errorf("kind %s: want a golden and a version", row.kind)
		}
	}
}

// Names of nodes were any text in logs of format 1.
func TestOldCommandsAreRead(t *testing.T) {
	old := `{"v":1,"kind":"config.set","body":{"node":"n1","values":{"volume.size":"64MiB"}}}`
	c, err := Decode([]byte(old))
	if want := (ConfigSet{Node: "n1", Values: map[string]string{"volume.size": "64MiB"}}); err != nil || !reflect.DeepEqual(c, want) {
		t.Errorf("decode %s: got %+v, %v, want %+v", old, c, err, want)
	}
}

func file(t testing.TB, name string) []byte {
	t.Helper()
	b, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Error(err)
	}
	return b
}

func unhex(t *testing.T, name string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.TrimSpace(string(file(t, name+".hex"))))
	if err != nil {
		t.Error(err)
	}
	return b
}

func TestDecodeRefuses(t *testing.T) {
	for b, says := range map[string]string{
		``:     "not readable",
		`null`: `unknown kind ""`,
		`{"v":1,"kind":"bucket.paint","body":{}}`:                                                            `unknown kind "bucket.paint"`,
		`{"v":2,"kind":"key.delete","body":{"access_key":"a","force":1}}`:                                    "version 2",
		`{"v":1,"kind":"key.delete","body":{"access_key":"a","force":true}}`:                                 "force",
		`{"v":1,"kind":"key.delete","body":{"access_key":"a"},"more":1}`:                                     "more",
		`{"v":1,"kind":"key.delete","body":{"access_key":"a"}}{}`:                                            "after the end",
		`{"v":1,"kind":"key.delete","body":{"access_key":"a"}} `:                                             "canonical",
		`{"v":1,"kind":"key.delete","body":{"ACCESS_KEY":"a"}}`:                                              "canonical",
		`{"v":1,"kind":"key.delete","body":{"access_key":"a","access_key":"b"}}`:                             "canonical",
		"{\"v\":1,\"kind\":\"key.delete\",\"body\":{\"access_key\":\"\xff\"}}":                               "canonical",
		`{"v":1,"kind":"bucket.delete","body":{"id":1,"revision":1,"epoch":1}}`:                              "canonical",
		`{"v":2,"kind":"bucket.delete","body":{"id":1,"revision":1}}`:                                        "canonical",
		`{"v":3,"kind":"bucket.delete","body":{"id":1,"revision":1}}`:                                        "version 3",
		`{"v":0,"kind":"key.delete","body":{"access_key":"a"}}`:                                              "version 0",
		`{"v":1,"kind":"node.state","body":{"changes":[{"id":"00000000000000a1","epoch":0,"state":"ill"}]}}`: "node.state",
		`{"v":1,"kind":"xaction.update","body":{"id":"a","revision":1,"state":"done","time":1}}`:             "invalid xaction state",
		`{"v":1,"kind":"key.delete","body":null}`:                                                            "canonical",
		`{"v":1,"kind":"bucket.delete","body":{"id":-1,"revision":1}}`:                                       "bucket.delete",
		strings.Repeat(" ", CommandMax+1):                                                                    "at most",
	} {
		c, err := Decode([]byte(b))
		if !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), says) {
			t.Errorf("decode %.100q: got %+v, %v, want kind Invalid with %q", b, c, err, says)
		}
	}
}

func TestEncodeBoundsTheCommand(t *testing.T) {
	c := ConfigSet{Values: map[string]string{"x": strings.Repeat("y", CommandMax)}}
	if b, err := Encode(c); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("a command of %d bytes: got %v, want kind Invalid", len(b), err)
	}
}

func FuzzDecode(f *testing.F) {
	for _, c := range goldenCommands {
		f.Add([]byte(c))
	}
	before := scripted(f, len(wholeScript()))
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := Decode(b)
		if err != nil {
			return
		}
		again, err := Encode(c)
		if err != nil || !bytes.Equal(again, b) {
			t.Fatalf("accepted %q, which encodes as %q (%v)", b, again, err)
		}
		// Whatever was accepted can be checked and applied, refused or not, and leaves a state that can
		// be written and read.
		_ = c.check()
		next, _, _ := before.Apply(100, c)
		snapshot, err := EncodeSnapshot(next)
		if err != nil {
			t.Fatalf("state after %q: %v", b, err)
		}
		back, err := DecodeSnapshot(snapshot)
		if err != nil {
			t.Fatalf("state after %q: snapshot %s: %v", b, snapshot, err)
		}
		if s, err := EncodeSnapshot(back); err != nil || !bytes.Equal(s, snapshot) {
			t.Fatalf("state after %q: snapshot\n%s\nread and written is\n%s (%v)", b, snapshot, s, err)
		}
	})
}
