// Programs that embed the engine were written in C++20, so its boundary must still compile as that.
#include "engine/client/client.hpp"
#include "engine/host/host.h"
#include "engine/server/server.hpp"

static_assert(__cplusplus == 202002L);
