// Package strictxml refuses XML that encoding/xml would partly ignore: unknown or repeated elements, text between
// elements, and content after the document. The schema comes from the struct tags of the target type.
package strictxml
