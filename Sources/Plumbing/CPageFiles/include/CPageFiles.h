#pragma once

// The files of `PlanPage`, as UTF-8 strings. They are part of the executable, which is installed as one file.
// SwiftPM's `embedInCode` would write them as array literals, which take half a minute to compile.

const unsigned char *_Nonnull berth_page_html(void);
const unsigned char *_Nonnull berth_page_style(void);
const unsigned char *_Nonnull berth_page_script(void);
const unsigned char *_Nonnull berth_comparison_html(void);
const unsigned char *_Nonnull berth_comparison_style(void);
const unsigned char *_Nonnull berth_comparison_script(void);
