package control

import "slices"

// SandboxesPages reports whether no stored page may have the console's origin. The setting cannot allow it while people sign in
// through OpenID Connect: such a page could start a sign-in of its own, and read the code that the provider sends to that origin.
func SandboxesPages(v *View) bool {
	return v.Config().Get(ConsoleSandbox).Bool() || slices.ContainsFunc(v.providers, func(p *Provider) bool { return p.ClientID != "" })
}
