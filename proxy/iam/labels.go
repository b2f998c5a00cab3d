package iam

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/httpserver"
)

// newLabels returns the labels of the record that a request creates.
func (r *request) newLabels() (*control.Labels, error) {
	tags, err := r.tags()
	labels := &control.Labels{Path: r.Form.Get("Path"), Description: r.Form.Get("Description"), Tags: tags}
	if r.kind != user { // which has a date of its own
		labels.CreatedUnix = httpserver.Began(r.HTTP).UnixMilli()
	}
	return labels, err
}

func (r *request) tags() (map[string]string, error) {
	tags := map[string]string{}
	for name := range r.Form {
		if member, ok := strings.CutSuffix(name, ".Value"); ok && !r.Form.Has(member+".Key") {
			return nil, validationError.errorf("%s has no key", member)
		}
		member, ok := strings.CutSuffix(name, ".Key")
		if !ok {
			continue
		}
		key := r.Form.Get(name)
		if _, twice := tags[key]; twice {
			return nil, validationError.errorf("the tag %.128q is given twice", key)
		}
		tags[key] = r.Form.Get(member + ".Value")
	}
	return tags, nil
}

func tag(r *request, e *record) error {
	tags, err := r.tags()
	maps.Copy(e.labels.Tags, tags)
	return err
}

func untag(r *request, e *record) error {
	for name := range r.Form {
		if strings.HasPrefix(name, "TagKeys.") {
			delete(e.labels.Tags, r.Form.Get(name))
		}
	}
	return nil
}

func listTags(r *request) ([]element, error) {
	e, err := r.named(r.kind)
	if err != nil {
		return nil, err
	}
	return list(r, "Tags", slices.Collect(maps.Keys(e.labels.Tags)), itself, e.showTag)
}

func (e *record) showTag(key string) element {
	return parent("Tag", text("Key", key), text("Value", e.labels.Tags[key]))
}

// move changes the path of a user or group.
func move(r *request, e *record) error {
	if name := r.Form.Get("New" + string(e.kind) + "Name"); name != "" && name != e.name {
		return validationError.errorf("%s cannot be renamed: create a new %s instead, in Terraform with -replace", e, e.kind)
	}
	e.labels.Path = cmp.Or(r.Form.Get("NewPath"), e.labels.Path)
	return nil
}
