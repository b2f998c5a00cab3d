// Package console serves the web console at /_console/ on the public port.
//
// The console is a static page that calls the public S3 and REST APIs, so this package has no access to the cluster.
// Its sources are in ui. `make console` builds them into dist, which is committed and embedded.
//
// Stored pages are served from the console's origin. Content-Security-Policy: sandbox gives them an opaque one. If that is
// turned off, the other headers in headers.go and the key in key.go still keep them from reading a login over HTTPS;
// see docs/internals/console.md for what remains.
//
// A Handler starts no goroutines and has no state that outlasts the process.
//
// # Isolation from stored pages
//
// Each item is a route to the login, and what closes it.
//
//   - Cookies, storage, messages. Storage holds only ciphertext, and scripts cannot read the key. Each request is
//     signed, so the browser adds no credentials by itself.
//   - Fetching the console's page. The page has no key unless it is a top-level document, and is never cached.
//   - A password manager, which fills in by origin. Secrets are typed into a masked textarea, so there is no password
//     field to save or fill.
//   - Planting a known key. The console never encrypts with a key that it received.
//   - A window handle, from open or opener. Cross-Origin-Opener-Policy: same-origin cuts the handle. An object cannot
//     set that header to match.
//   - The same over plain HTTP, where browsers ignore that header. Only the sandbox closes it.
//   - A frame around the console. frame-ancestors 'none'. The console has no frames of its own.
//   - A service worker. A request with the header Service-Worker is refused. A worker below /BUCKET/ could not control
//     the console, but would see the links that it opens. The console unregisters workers that release 0.1.0 allowed.
//   - A stored script or style sheet in the console. The content policy names one script and one style sheet by their
//     hashes, not by 'self'.
//   - Markup in a name, tag or error. Everything is rendered as text. Trusted Types disable the HTML sinks; the only
//     policy is for parsing S3's XML.
//   - A preview. HTML is shown as text, and SVG as an <img>. A PDF opens in a new tab with its type forced. There are
//     no blob URLs, which would have the console's origin.
//   - The HTTP cache, which the origin shares. Requests and download links are no-store.
//   - A shared page that reads its own URL. The URL has a signature for that object and a session token, but not the
//     temporary secret key.
package console
