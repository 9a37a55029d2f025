// Adds a socket option that glibc 2.28 does not name.
#pragma once

#include_next <netinet/tcp.h>

#ifndef TCP_INQ
#define TCP_INQ 36
#endif
