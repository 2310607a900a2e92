#pragma once

/// The commit that was built. It is defined in C, so that a new commit recompiles no Swift.
const char *_Nonnull berth_commit(void);
