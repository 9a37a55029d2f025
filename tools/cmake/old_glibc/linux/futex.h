// Adds an operation that is newer than Linux 4.18.
#pragma once

#include_next <linux/futex.h>

#ifndef FUTEX_LOCK_PI2
#define FUTEX_LOCK_PI2 13
#endif
