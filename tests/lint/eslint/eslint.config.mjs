import js from "@eslint/js";
import globals from "globals";

export default [
    js.configs.recommended,
    // The page has no build step, so browsers get its syntax as it is.
    { languageOptions: { ecmaVersion: 2020, sourceType: "module", globals: globals.browser } },
];
