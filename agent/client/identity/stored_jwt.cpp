#include "agent/client/identity/stored_jwt.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/base64.hpp"
#include "engine/schema/json/body.hpp"
#include "io/disk/durable_file.hpp"
#include "io/os/file_status.hpp"

namespace drover::agent {

Result<StoredJwt> StoredJwt::of(std::string token, WallTime received) {
    constexpr std::int64_t lifetime_seconds_max = std::int64_t{1} << 32U;
    const std::size_t begin = token.find('.') + 1;
    const std::string part = base64_from_url(token.substr(begin, token.find('.', begin) - begin));
    auto claims = schema::parse_json(base64_decoded(part).value_or(""));
    if (!claims || claims->object() == nullptr)
        return fail(Errc::corrupt, "the identity is no JWT");
    std::optional<Duration> lifetime;
    const auto second = [&](const char* name) {
        return std::max<std::int64_t>(integer_of(*claims, name), 0);
    };
    if (second("exp") != 0) {
        lifetime = std::chrono::seconds{
            std::clamp<std::int64_t>(second("exp") - second("iat"), 1, lifetime_seconds_max)};
    }
    return StoredJwt{std::move(token), std::move(*claims), lifetime, received};
}

Result<StoredJwt> StoredJwt::load(const std::filesystem::path& file) {
    constexpr std::size_t token_bytes_max = std::size_t{1} << 20U;
    const auto status = os::status_of(file.string());
    if (!status) return fail(Errc::not_found, "there is no identity yet");
    auto text = io::read_file(file, 0, token_bytes_max);
    if (!text) return tl::unexpected{text.error()};
    return of(std::move(*text), status->modified);
}

Result<void> StoredJwt::save(const std::filesystem::path& file) const {
    if (auto made = io::make_directories(file.parent_path()); !made) return made;
    return io::write_file_durably(file, token);
}

}  // namespace drover::agent
