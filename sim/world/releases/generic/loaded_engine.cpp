// See sim/world/releases/loaded_engine.hpp. Earlier releases were built only for Linux.
#include "sim/world/releases/loaded_engine.hpp"

namespace drover::host {

void LoadedEngine::Close::operator()(void* /*library*/) const {}

Result<LoadedEngine> LoadedEngine::open(const std::filesystem::path& library) {
    return fail(Errc::unsupported,
                library.string() + ": engines of other releases need Linux; run this there");
}

}  // namespace drover::host
