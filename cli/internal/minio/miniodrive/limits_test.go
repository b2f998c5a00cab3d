package miniodrive

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/tinylib/msgp/msgp"
)

func TestAKeyWithTooManyPartsIsRefused(t *testing.T) {
	zeros := append(msgp.AppendArrayHeader(nil, 10_000), make([]byte, 10_000)...)
	version := msgp.AppendMapHeader(nil, 2)
	version = msgp.AppendInt(msgp.AppendString(version, "Type"), typeObject)
	version = msgp.AppendMapHeader(msgp.AppendString(version, "V2Obj"), 6)
	version = msgp.AppendBytes(msgp.AppendString(version, "ID"), make([]byte, 16))
	for _, field := range []string{"EcM", "EcBSize", "CSumAlgo"} {
		version = msgp.AppendInt(msgp.AppendString(version, field), 1)
	}
	version = slices.Concat(msgp.AppendString(version, "PartNums"), zeros, msgp.AppendString(nil, "PartSizes"), zeros)
	for count, want := range map[int]string{10: "", 300: obstacleSize} {
		metadata := msgp.AppendInt([]byte{3, 3}, count)
		for range count {
			metadata = msgp.AppendBytes(msgp.AppendBytes(metadata, nil), version)
		}
		if versions, _, err := decodeVersions(metadata); err != nil || versions[0].Obstacle != want {
			t.Errorf("%d versions: got %d, error %v, want the obstacle %q", count, len(versions), err, want)
		}
	}
}

func TestTheLongestKeyIsNoDamage(t *testing.T) {
	dir := unpack(t, releases[2])
	key := "plain/" + strings.Repeat(strings.Repeat("x", 204)+"/", 4) + strings.Repeat("y", 204)
	write(t, dir, key+"/xl.meta", read(t, dir, "plain/inline/xl.meta"))
	write(t, dir, key+"/"+strings.Repeat("0", 36)+"/part.1", nil)
	if s, err := open(t, dir).Survey(t.Context(), nil); err != nil || s.DamagedCount > 0 {
		t.Errorf("got %+v, error %v", s, err)
	}
}

func TestMinIOsSecondPrefixIsUserMetadata(t *testing.T) {
	var v Version
	v.readUserField("x-minio-meta-owner", "ann")
	if got := fmt.Sprint(v.Headers); got != "[{x-minio-meta-owner ann}]" {
		t.Errorf("got %s", got)
	}
}

func TestStoredSettings(t *testing.T) {
	for line, want := range map[string]string{
		"api _ root_access=on cors_allow_origin=* list_quorum=auto gzip_objects=off": "{map[] [] false}",
		"api _ root_access=false":                         "{map[] [] true}",
		"api _ cors_allow_origin=https://a new_limit=7":   "{map[MINIO_API_CORS_ALLOW_ORIGIN:https://a] [api new_limit] false}",
		"compression _ enable=on extensions=.log":         "{map[MINIO_COMPRESSION_ENABLE:on] [] false}",
		"compression _ enable=off extensions=.log":        "{map[] [] false}",
		"site _ region=north":                             "{map[MINIO_SITE_REGION:north] [] false}",
		"notify_webhook app enable=on endpoint=http://a":  "{map[MINIO_NOTIFY_WEBHOOK_ENABLE_app:on MINIO_NOTIFY_WEBHOOK_ENDPOINT_app:http://a] [] false}",
		"notify_webhook app enable=off endpoint=http://a": "{map[] [] false}",
		"notify_kafka jobs enable=on":                     "{map[] [notify_kafka:jobs] false}",
		"policy_plugin _ url=http://a":                    "access is decided by another service",
	} {
		fields := strings.Fields(line)
		var pairs []string
		for _, pair := range fields[2:] {
			key, value, _ := strings.Cut(pair, "=")
			pairs = append(pairs, fmt.Sprintf(`{"key":%q,"value":%q}`, key, value))
		}
		var stored storedConfig
		ok(t, json.Unmarshal(fmt.Appendf(nil, `{%q:{%q:[%s]}}`, fields[0], fields[1], strings.Join(pairs, ",")), &stored))
		c, err := stored.translate()
		wantParts(t, fmt.Sprint(c, err), want)
	}
}

// A backup of DIR/* lacks the system folder.
func TestRestoredFolders(t *testing.T) {
	dir := unpack(t, releases[2])
	ok(t, os.RemoveAll(filepath.Join(dir, SystemFolder)))
	_, err := Open(dir)
	const format = `{"format":"xl-single","xl":{"version":"3"}}`
	wantParts(t, fmt.Sprint(err), "objects in MinIO's format", "echo '"+format+"' > "+formatFile)
	write(t, dir, formatFile, []byte(format))
	s, err := open(t, dir).Survey(t.Context(), nil)
	ok(t, err)
	if plain, vers := s.Buckets[1], s.Buckets[2]; plain.Settings["versioning"] != nil || vers.Settings["versioning"] == nil {
		t.Errorf("got %q and %q, want versioning only for the bucket with several versions", plain.Settings, vers.Settings)
	}
}

func TestRemoveDeletesOnlyTheKeyAsItWasRead(t *testing.T) {
	dir := unpack(t, releases[2])
	write(t, dir, "plain/inline/notes.txt", nil)
	d := open(t, dir)
	keys := keysOf(t, d.List("plain", "", ""))
	for i, key := range keys {
		o, err := d.Object("plain", key)
		ok(t, err)
		changed := o.Files()
		changed.Digest++
		ok(t, d.Remove(changed))
		ok(t, d.WriteRange(new(strings.Builder), o, o.Version(""), 0, o.Version("").Size))
		for range 2 { // as after a crash
			ok(t, d.Remove(o.Files()))
		}
		if got := keysOf(t, d.List("plain", "", "")); !slices.Equal(got, keys[i+1:]) {
			t.Fatalf("without %q: got %q", key, got)
		}
	}
	if left, err := filepath.Glob(filepath.Join(dir, "plain", "*", "*")); err != nil || len(left) != 1 || filepath.Base(left[0]) != "notes.txt" {
		t.Errorf("got %q, error %v, want only the foreign file", left, err)
	}
}
