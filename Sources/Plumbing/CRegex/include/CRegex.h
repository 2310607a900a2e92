// A C interface to RE2. No C++ exception leaves these functions.
#ifndef BERTH_CREGEX_H
#define BERTH_CREGEX_H

#include <stdbool.h>
#include <stddef.h>

#ifdef __cplusplus
extern "C" {
#define BERTH_REGEX_NOEXCEPT noexcept
#else
#define BERTH_REGEX_NOEXCEPT
#endif

#pragma clang assume_nonnull begin

typedef struct BerthRegex BerthRegex;

/// Compiles UTF-8 text. The result must be destroyed, also if it has an error.
BerthRegex *berth_regex_create(const char *text, size_t length, size_t maximumBytes) BERTH_REGEX_NOEXCEPT;
void berth_regex_destroy(BerthRegex *regex) BERTH_REGEX_NOEXCEPT;

/// Null if the expression is valid.
const char *_Nullable berth_regex_error(const BerthRegex *regex) BERTH_REGEX_NOEXCEPT;
bool berth_regex_is_too_large(const BerthRegex *regex) BERTH_REGEX_NOEXCEPT;
int berth_regex_instruction_count(const BerthRegex *regex) BERTH_REGEX_NOEXCEPT;

/// Finds the leftmost match that begins at the byte `*start` or later, and sets `*start` and `*end` to its bytes.
/// Several threads may call it at once.
bool berth_regex_find(const BerthRegex *regex, const char *text, size_t length, size_t *start, size_t *end)
    BERTH_REGEX_NOEXCEPT;

#pragma clang assume_nonnull end

#ifdef __cplusplus
}
#endif

#endif
