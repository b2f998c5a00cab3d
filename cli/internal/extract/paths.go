package extract

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
)

// A key is its own path wherever that is safe. Otherwise the name of a file or folder gets a mark and a tag:
//
//	a//b, a/../b   a/~ais-name/b, a/..~ais-name/b
//	a beside a/b   a~ais-file
//	an old version a~ais-VERSION
//	a:b on exFAT   a%3Ab~ais-name
//	over 255 bytes its beginning, ~ais-long- and a hash
//
// A name that has the mark already is marked too, and what precedes the mark is percent-encoded. No two objects can therefore
// get the same path.
const (
	mark    = "~ais-"
	nameMax = 255 // bytes

	tagUnsafe = "name"
	tagFile   = "file"
	tagLong   = "long-"
	tagPart   = "partial-" // of a file that is being written
)

// pathOf returns where an object goes in the folder of its bucket. The path of a folder's empty object ends with a slash.
// isParent says that other keys are below this one.
func pathOf(o *Object, isParent bool) string {
	names := strings.Split(o.Key, "/")
	last := len(names) - 1
	for i, name := range names[:last] {
		names[i] = safeName(name, "")
	}
	switch {
	case !o.Current:
		names[last] = safeName(names[last], o.Version.String())
	case names[last] == "" && o.Size == 0:
	case isParent:
		names[last] = safeName(names[last], tagFile)
	default:
		names[last] = safeName(names[last], "")
	}
	return strings.Join(names, "/")
}

func safeName(name, tag string) string {
	if tag == "" {
		if name != "" && name != "." && name != ".." && len(name) <= nameMax && !strings.Contains(name, mark) && !strings.Contains(name, "\x00") {
			return name
		}
		tag = tagUnsafe
	}
	encoded := strings.ReplaceAll(name, "%", "%25")
	encoded = strings.ReplaceAll(encoded, mark, "%7E"+mark[1:])
	encoded = strings.ReplaceAll(encoded, "\x00", "%00")
	return shortened(encoded + mark + tag)
}

func shortened(whole string) string {
	if len(whole) <= nameMax {
		return whole
	}
	sum := sha256.Sum256([]byte(whole))
	end := mark + tagLong + hex.EncodeToString(sum[:16])
	return strings.ToValidUTF8(whole[:nameMax-len(end)], "") + end
}

// windowsPath also encodes what exFAT, FAT and SMB refuse or drop.
func windowsPath(path string) string {
	refused := func(c rune) bool { return c < ' ' || strings.ContainsRune(`"*:<>?\|`, c) }
	names := strings.Split(path, "/")
	for i, name := range names {
		if !strings.ContainsFunc(name, refused) && strings.TrimRight(name, ". ") == name {
			continue
		}
		if !strings.Contains(name, mark) {
			name = safeName(name, tagUnsafe)
		}
		var encoded []byte
		for _, c := range []byte(name) {
			if refused(rune(c)) {
				encoded = fmt.Appendf(encoded, "%%%02X", c)
			} else {
				encoded = append(encoded, c)
			}
		}
		names[i] = shortened(string(encoded))
	}
	return strings.Join(names, "/")
}

// parents finds the keys that are folders too, among keys that come in order. Between "a" and "a/b" there can be any number
// of keys, such as "a.txt", but all of them begin with "a". So a key is held back until one arrives that does not begin with it.
type parents struct {
	held []heldKey // each is a prefix of the next
	emit func(objects []Object, isParent bool) error
}

type heldKey struct {
	objects  []Object // its versions
	isParent bool
}

func (p *parents) add(objects []Object) error {
	key := objects[0].Key
	if err := p.release(key); err != nil {
		return err
	}
	for i := range p.held {
		if key[len(p.held[i].objects[0].Key)] == '/' {
			p.held[i].isParent = true
		}
	}
	p.held = append(p.held, heldKey{objects: objects})
	return nil
}

// release emits the keys with which next does not begin. "" releases all.
func (p *parents) release(next string) error {
	for len(p.held) > 0 {
		last := p.held[len(p.held)-1]
		if strings.HasPrefix(next, last.objects[0].Key) {
			break
		}
		p.held = p.held[:len(p.held)-1]
		if err := p.emit(last.objects, last.isParent); err != nil {
			return err
		}
	}
	return nil
}
