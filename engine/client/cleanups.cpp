#include "engine/client/cleanups.hpp"

#include "engine/client/turn.hpp"

namespace drover::client {

void Cleanups::end_network(const Uuid& allocation, Turn& turn) {
    if (turn.config.confirms_cleanups && !networks_.insert(allocation).second) return;
    turn.ask(EndNetwork{allocation});
}

void Cleanups::destroy_directory(const Uuid& allocation, Turn& turn) {
    if (turn.config.confirms_cleanups && !directories_.insert(allocation).second) return;
    turn.ask(DestroyGround{allocation});
}

}  // namespace drover::client
