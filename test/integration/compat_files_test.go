package integration

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	api "github.com/ais/ais/api/client"
)

// compatFiles is real files in a replicated and in an erasure-coded bucket: the source of a release, and a part of its program.
type compatFiles struct {
	*releaseData
	content map[string][]byte // by key; nil after a delete
	uses    int
}

var compatFileBuckets = []string{"files", "coded-files"}

func (d *releaseData) storeFiles(source, bin string) {
	d.configure("POST /v1/buckets", `{"name": "files", "policy": "copies=2"}`)
	d.configure("POST /v1/buckets", `{"name": "coded-files", "policy": "ec=2+1"}`)
	f := &compatFiles{releaseData: d, content: map[string][]byte{}}
	all := regularFiles(d.t, source)
	for i := 0; i < len(all); i += len(all) / sized(60, 600) {
		f.write(d.client, all[i], []byte(sourceText(d.t, source, all[i])))
	}
	executable, err := os.ReadFile(bin)
	importOK(d.t, err)
	for i := range 12 {
		f.write(d.client, fmt.Sprint("bin/ais.", i), executable[i<<20:][:sized(200<<10, 1<<20)])
	}
	f.runJob(d.fleet.nodes[0], api.XactionStart{Kind: "ec", Bucket: "coded-files"})
	d.add(f)
}

func (f *compatFiles) write(c *raw, key string, content []byte) {
	for _, bucket := range compatFileBuckets {
		compatCall("PUT /"+bucket+"/"+key, string(content)).must(f.t, c)
	}
	f.content[key] = content
}

// use renames a quarter of the files and edits another. It then has vacuum and erasure coding rewrite what is left.
func (f *compatFiles) use(n *node) {
	f.uses++
	c := newRaw(n)
	for i, key := range f.keys() {
		switch content := f.content[key]; (i + f.uses) % 4 {
		case 0:
			f.write(c, fmt.Sprint(key, ".", f.uses), content)
			for _, bucket := range compatFileBuckets {
				compatCall("DELETE /"+bucket+"/"+key, "").must(f.t, c)
			}
			f.content[key] = nil
		case 1:
			f.write(c, key, fmt.Appendf(nil, "edit %d\n%s", f.uses, content))
		}
	}
	before := f.volumes()
	eventually(f.t, compatWait, "vacuum has removed a volume", func() error {
		f.runJob(n, api.XactionStart{Kind: "vacuum"})
		after := f.volumes()
		if !slices.ContainsFunc(before, func(name string) bool { return !slices.Contains(after, name) }) {
			return errors.New("all are left")
		}
		return nil
	})
	f.runJob(n, api.XactionStart{Kind: "ec", Bucket: "coded-files"})
	f.encodePacked() // vacuum may have moved its objects back to replicas
}

func (f *compatFiles) runJob(n *node, start api.XactionStart) {
	eventually(f.t, compatWait, "the job "+start.Kind+" has run", func() error {
		x := f.fleet.startJob(n, start)
		if x.State == "duplicate" {
			return fmt.Errorf("got %+v", x)
		}
		f.fleet.awaitJob(n, x.ID, "completes", completed)
		return nil
	})
}

func (f *compatFiles) volumes() (all []string) {
	for _, n := range f.fleet.nodes {
		found, err := filepath.Glob(filepath.Join(n.mountpath(), ".ais", "volumes", "*.vol"))
		importOK(f.t, err)
		all = append(all, found...)
	}
	return all
}

// keys returns the files that exist, in order.
func (f *compatFiles) keys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(f.content)), func(key string) bool { return f.content[key] == nil })
}

// verify reads a third of the files through each node, or all at the full size.
func (f *compatFiles) verify(n *node) {
	var checks []compatCheck
	for _, bucket := range compatFileBuckets {
		for _, key := range slices.Sorted(maps.Keys(f.content)) {
			get := compatCall("GET /"+bucket+"/"+key, "")
			if f.content[key] == nil {
				checks = append(checks, get.wantStatus("404 NoSuchKey"))
			} else {
				checks = append(checks, get.wantBytes(f.content[key]))
			}
		}
		count := fmt.Sprint("ListBucketResult.Contents has length ", len(f.keys()))
		checks = append(checks, compatCall("GET /"+bucket+"?list-type=2", "").wantFacts(count))
	}
	first := sized(slices.Index(f.fleet.nodes, n), 0)
	f.runChecks(n, thinned(checks[first:], len(f.fleet.nodes)))
}
