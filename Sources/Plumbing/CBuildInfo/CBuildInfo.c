#include "CBuildInfo.h"

const char *berth_commit(void) { return BERTH_COMMIT; }
