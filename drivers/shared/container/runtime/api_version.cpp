#include "drivers/shared/container/runtime/api_version.hpp"

#include <algorithm>
#include <charconv>

#include "drivers/shared/container/runtime/json.hpp"

namespace drover::drivers {
namespace {

// Docker 27 introduced API 1.47. API 1.48 rejects a `sysctl` for eth0.
constexpr int preferred_api_version = 47;

int minor_version_of(const std::string& version) {
    int number = 0;
    if (version.starts_with("1.")) {
        std::from_chars(version.data() + 2, version.data() + version.size(), number);
    }
    return std::max(number, 0);
}

}  // namespace

int choose_api_version(std::string_view answer) {
    const ConfigValue versions = parse_json(answer).value_or(ConfigValue{});
    const int newest = minor_version_of(text_in(versions, {"ApiVersion"}));
    const int oldest = minor_version_of(text_in(versions, {"MinAPIVersion"}));
    return std::min(newest, std::max(oldest, preferred_api_version));
}

}  // namespace drover::drivers
