import js from "@eslint/js";
import hooks from "eslint-plugin-react-hooks";
import globals from "globals";
import typescript from "typescript-eslint";

export default [
  { ignores: ["src/api/schema.d.ts"] },
  js.configs.recommended,
  ...typescript.configs.recommended,
  { files: ["**/*.js"], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  {
    files: ["src/**/*.{ts,tsx}"],
    plugins: { "react-hooks": hooks },
    rules: {
      "react-hooks/rules-of-hooks": "error",
      "react-hooks/exhaustive-deps": "error",
      // Stored pages can read the origin's storage and open its blob URLs.
      "no-restricted-globals": ["error", "localStorage", "sessionStorage", "indexedDB", "caches", "BroadcastChannel"],
      "no-restricted-properties": ["error", { property: "cookie" }, { property: "createObjectURL" }, { property: "innerHTML" }],
      "no-restricted-syntax": [
        "error",
        "JSXAttribute[name.name='dangerouslySetInnerHTML']",
        { selector: "JSXAttribute[name.name='type'][value.value='password']", message: "Use SecretField." },
      ],
    },
  },
];
