#include "sim/world/releases/releases.hpp"

#include <array>
#include <charconv>

#include "engine/state/features.hpp"

namespace drover::sim {
namespace {

// Parses a version such as "0.2.0" into comparable numbers. A part that is not a number becomes 0.
std::array<int, 3> numbers_of(std::string_view release) {
    std::array<int, 3> numbers{};
    for (int& number : numbers) {
        const std::size_t dot = std::min(release.find('.'), release.size());
        std::from_chars(release.data(), release.data() + dot, number);
        release.remove_prefix(std::min(dot + 1, release.size()));
    }
    return numbers;
}

}  // namespace

Releases& Releases::all() {
    static Releases releases;
    return releases;
}

void Releases::search_in(std::vector<std::filesystem::path> folders) {
    const std::lock_guard lock{mutex_};
    folders_ = std::move(folders);
}

void Releases::add(std::string release, std::filesystem::path library) {
    const std::lock_guard lock{mutex_};
    libraries_.insert_or_assign(std::move(release), std::move(library));
}

Result<std::filesystem::path> Releases::library_of(const std::string& release) const {
    if (const auto registered = libraries_.find(release); registered != libraries_.end())
        return registered->second;
    std::error_code ignored;
    for (const auto& folder : folders_) {
        auto library = folder / release / "libdrover_engine.so";
        if (std::filesystem::exists(library, ignored)) return library;
    }
    return fail(Errc::not_found, "the engine of release " + release +
                                     " was not found; build it in a clone of Drover with `make "
                                     "engine RELEASE=" +
                                     release + "`, or give its directory with --engines");
}

Result<const drover_engine_table*> Releases::find(const std::string& release) {
    const std::lock_guard lock{mutex_};
    auto known = loaded_.find(release);
    if (known == loaded_.end()) {
        const auto library = library_of(release);
        if (!library) return tl::unexpected{library.error()};
        auto loaded = host::LoadedEngine::open(*library);
        if (!loaded) return tl::unexpected{loaded.error()};
        known = loaded_.emplace(release, std::move(*loaded)).first;
    }
    return &known->second.table();
}

Result<std::filesystem::path> Releases::schema_of(const std::string& release) {
    const std::lock_guard lock{mutex_};
    auto library = library_of(release);
    if (!library) return library;
    return library->replace_filename("schema.protoset");
}

std::uint32_t level_of_release(std::string_view release) {
    if (release == "HEAD") return state::newest_level;
    std::uint32_t level = state::oldest_level;
    for (const auto& one : state::feature_levels()) {
        const bool rehearsed = one.level > state::newest_level;
        if (!rehearsed && numbers_of(one.release) <= numbers_of(release)) level = one.level;
    }
    return level;
}

}  // namespace drover::sim
