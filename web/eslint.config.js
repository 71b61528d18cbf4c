import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import lit from "eslint-plugin-lit";
import ts from "typescript-eslint";

export default defineConfig(
  { ignores: ["test-results", "src/proof/wasm_exec.js"] },
  js.configs.recommended,
  {
    files: ["*.js", "tests/*.js"],
    languageOptions: { globals: { process: "readonly", Buffer: "readonly", console: "readonly" } },
  },
  {
    files: ["**/*.ts"],
    extends: [ts.configs.recommendedTypeChecked, lit.configs["flat/recommended"]],
    languageOptions: { parserOptions: { project: ["tsconfig.json", "tests/tsconfig.json"], tsconfigRootDir: import.meta.dirname } },
    rules: {
      // Lit calls event listeners with the element as `this`.
      "@typescript-eslint/unbound-method": "off",
      // Users' text stays text, and the CSP allows no inline styles.
      "no-restricted-imports": ["error", "lit/directives/unsafe-html.js", "lit/directives/unsafe-svg.js", "lit/directives/style-map.js"],
      "no-restricted-properties": ["error", { property: "innerHTML" }, { property: "outerHTML" }, { property: "insertAdjacentHTML" }],
    },
  },
);
