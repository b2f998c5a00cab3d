package miniopolicy

import (
	"slices"
	"strings"

	"github.com/ais/ais/internal/policy"
)

// viewing are the actions of administration that only read, each with the actions of MinIO that together show as much.
var viewing = [...]struct{ action, needs string }{
	{"ViewCluster", "ServerInfo Prometheus"},
	{"ViewLogs", "ConsoleLog ServerTrace"},
	{"ViewUsers", "ListUsers GetUser ListGroups GetGroup GetPolicy ListUserPolicies ListServiceAccounts"},
}

// onOwnKeys are the actions that every user of MinIO has on its own service accounts, unless a policy denies them.
const onOwnKeys = "CreateServiceAccount UpdateServiceAccount RemoveServiceAccount ListServiceAccounts"

func isAdminAction(action string) bool { return serviceOf(action) == "admin" }

func allowsAllAdministration(s statement) bool {
	return !s.denies() && len(s.Condition) == 0 && slices.Contains(s.Action, "admin:*")
}

func (s *statement) namesAdmin(action string) bool { return s.namesQualified("admin:" + action) }

// addAdministration translates the admin: actions of a statement, and removes them from it.
func (t *translation) addAdministration(s *statement) {
	admin := statement{Effect: s.Effect}
	admin.Action = slices.DeleteFunc(slices.Clone(s.Action), func(action string) bool { return !isAdminAction(action) })
	s.Action = slices.DeleteFunc(s.Action, isAdminAction)
	var actions texts
	switch {
	case len(admin.Action) == 0:
		if !s.denies() && s.namesAdmin("ServerInfo") && slices.Contains(s.Resource, policy.ResourcePrefix+"*") {
			t.lose("it allows no administration: name the admin: actions")
		}
	case s.denies():
		t.lose("it denies all administration, because the actions of ais are coarser than %s", admin.Action[0])
		actions = texts{policy.AdminPrefix + "*"}
		if slices.ContainsFunc(strings.Fields(onOwnKeys), admin.namesAdmin) {
			actions = append(actions, "ais:ManageOwnKeys")
		}
	case len(s.Condition) > 0:
		t.lose("admin: actions with a condition are left out")
	case allowsAllAdministration(admin):
		actions = texts{policy.AdminPrefix + "*"}
	default:
		t.lose("admin: actions other than admin:* allow at most viewing")
		actions = admin.viewingActions()
	}
	if len(actions) > 0 {
		t.statements = append(t.statements, statement{Effect: s.Effect, Action: actions, Resource: texts{"*"}})
	}
}

func (s *statement) viewingActions() (actions texts) {
	lacks := func(action string) bool { return !s.namesAdmin(action) }
	for _, v := range viewing {
		if !slices.ContainsFunc(strings.Fields(v.needs), lacks) {
			actions = append(actions, policy.AdminPrefix+v.action)
		}
	}
	return actions
}

// completeAdministration makes a policy that allows all of MinIO allow all of ais. Nothing less may manage users there.
func (t *translation) completeAdministration() {
	allowsAllData := func(s statement) bool {
		return !s.denies() && s.grantsWholeBuckets() && slices.Contains(s.Resource, policy.ResourcePrefix+"*")
	}
	switch {
	case !t.administers:
	case slices.ContainsFunc(t.statements, allowsAllData):
		t.statements = append(t.statements, statement{Effect: "Allow", Action: texts{"ais:*"}, Resource: texts{"*"}})
	default:
		t.losses = append(t.losses, loss{text: "admin:* manages users and quotas only together with s3:* on all buckets"})
	}
}
