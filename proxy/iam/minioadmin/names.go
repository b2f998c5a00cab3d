package minioadmin

import (
	"maps"
	"slices"
	"strings"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy/miniopolicy"
)

// Some names of policies are built into ais with another meaning than in MinIO. For mc, such a name is that of a stored
// policy with storedPrefix, as after 'ais user import', and the policy of ais has access.RolePrefix.
const storedPrefix = "minio-"

func isBuiltIntoAIS(v *control.View, name string) bool {
	return access.Canned[name] != "" || access.Roles[name] != "" && v.IsRole(name)
}

// storedName returns the name in ais of a policy that mc names.
func storedName(v *control.View, shown string) string {
	if isBuiltIntoAIS(v, shown) {
		return storedPrefix + shown
	}
	name, ofAIS := strings.CutPrefix(shown, access.RolePrefix)
	switch {
	case !ofAIS:
		return miniopolicy.EscapeName(shown)
	case access.Canned[name] != "":
		return name
	}
	return shown
}

// shownName is the inverse of storedName.
func shownName(v *control.View, stored string) string {
	if isBuiltIntoAIS(v, stored) {
		return access.RolePrefix + stored
	}
	if name, ok := strings.CutPrefix(stored, storedPrefix); ok && isBuiltIntoAIS(v, name) {
		return name
	}
	if name := miniopolicy.UnescapeName(stored); !strings.HasPrefix(name, access.RolePrefix) {
		return name
	}
	return stored
}

// shownGroups returns the names by which mc knows groups.
func shownGroups(stored []string) []string {
	shown := make([]string, len(stored))
	for i, name := range stored {
		shown[i] = miniopolicy.UnescapeName(name)
	}
	return shown
}

// shownNames returns them in order, each once.
func shownNames(v *control.View, stored []string) (shown []string) {
	for _, name := range stored {
		shown = with(shown, shownName(v, name))
	}
	slices.Sort(shown)
	return shown
}

// with and without leave their argument as it is, because it belongs to the control state.
func with(names []string, name string) []string {
	if slices.Contains(names, name) {
		return names
	}
	return append(slices.Clip(names), name)
}

func without(names []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(other string) bool { return other == name })
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
