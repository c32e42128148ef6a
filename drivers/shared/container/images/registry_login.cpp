#include "drivers/shared/container/images/registry_login.hpp"

#include <array>
#include <cctype>

#include "drivers/shared/container/images/credential_helper.hpp"
#include "drivers/shared/container/runtime/json.hpp"
#include "engine/base/base64.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t file_size_max = 1U << 20U;
constexpr const char* hub = "docker.io";
constexpr const char* hub_in_files = "https://index.docker.io/v1/";
constexpr const char* user_of_tokens =
    "<token>";  // the user name with which helpers mark an identity token

// Files that people have edited may have white space, no padding, or the alphabet for URLs.
std::string decoded_login(std::string text) {
    std::erase_if(text, [](unsigned char c) { return c == '=' || std::isspace(c) != 0; });
    return base64_decoded(base64_from_url(std::move(text))).value_or("");
}

// "https://index.docker.io/v1/" -> "docker.io"
std::string host_in(std::string_view address) {
    if (const auto scheme = address.find("://"); scheme != std::string_view::npos) {
        address.remove_prefix(scheme + 3);
    }
    const std::string host{address.substr(0, address.find('/'))};
    return host == "index.docker.io" || host == "registry-1.docker.io" ? hub : host;
}

// Finds the registry in an object whose keys may be host names or URLs.
const ConfigValue* entry_of(const ConfigValue::Object& entries, const std::string& registry) {
    if (const auto exact = entries.find(registry); exact != entries.end()) return &exact->second;
    for (const auto& [key, entry] : entries) {
        if (host_in(key) == registry) return &entry;
    }
    return nullptr;
}

Result<std::optional<RegistryLogin>> login_of_helper(const std::string& helper,
                                                     const std::string& registry) {
    const std::string server = registry == hub ? hub_in_files : registry;
    const auto answer = ask_credential_helper(helper, server);
    if (!answer && answer.error().code == Errc::not_found) return std::nullopt;
    if (!answer) return tl::unexpected{answer.error()};
    const auto login = parse_json(*answer);
    if (!login)
        return fail(Errc::corrupt,
                    "the answer of docker-credential-" + helper + " " + login.error().message);
    return RegistryLogin{text_in(*login, {"Username"}), text_in(*login, {"Secret"}), "", server};
}

Result<std::optional<RegistryLogin>> login_in_file(const std::string& path,
                                                   const std::string& registry) {
    const auto content = read_file(path, file_size_max);
    if (!content) return tl::unexpected{content.error()};
    const auto config = parse_json(*content);
    if (!config) return fail(Errc::corrupt, path + " " + config.error().message);
    if (const auto* helper = entry_of(object_in(*config, {"credHelpers"}), registry)) {
        return login_of_helper(text_in(*helper, {}), registry);
    }
    if (const auto* entry = entry_of(object_in(*config, {"auths"}), registry)) {
        if (std::string token = text_in(*entry, {"identitytoken"}); !token.empty()) {
            return RegistryLogin{user_of_tokens, std::move(token), "", registry};
        }
        RegistryLogin login{text_in(*entry, {"username"}), text_in(*entry, {"password"}), "",
                            registry};
        const std::string both = decoded_login(text_in(*entry, {"auth"}));
        if (const auto colon = both.find(':'); colon != std::string::npos) {
            login.user = both.substr(0, colon);
            login.password = both.substr(colon + 1);
        }
        if (!login.user.empty()) return login;
    }
    const std::string store = text_in(*config, {"credsStore"});
    if (store.empty()) return std::nullopt;
    return login_of_helper(store, registry);
}

ConfigValue::Object login_object(const RegistryLogin& login) {
    ConfigValue::Object object{{"serveraddress", login.server}};
    if (login.user == user_of_tokens) {
        object["identitytoken"] = login.password;
    } else {
        object["username"] = login.user;
        object["password"] = login.password;
        if (!login.email.empty()) object["email"] = login.email;
    }
    return object;
}

std::string header_with(const ConfigValue::Object& object) {
    return "X-Registry-Auth: " + base64_for_url(base64_encoded(to_json(object)));
}

}  // namespace

bool is_short_name(const std::string& image) {
    const std::size_t slash = image.find('/');
    return slash == std::string::npos ||
           (image.find_first_of(".:") > slash && !image.starts_with("localhost/"));
}

std::string registry_of(const std::string& image) {
    return is_short_name(image) ? hub : host_in(image);
}

Result<std::optional<RegistryLogin>> find_login(const LoginSources& sources,
                                                const std::string& image) {
    const std::string registry = registry_of(image);
    if (!sources.config_file.empty()) {
        auto login = login_in_file(sources.config_file, registry);
        if (!login || *login) return login;
    }
    if (!sources.helper.empty()) return login_of_helper(sources.helper, registry);
    return std::nullopt;
}

std::string login_header(const RegistryLogin& login) { return header_with(login_object(login)); }

Result<std::string> search_header(const LoginSources& sources,
                                  const std::vector<std::string>& registries) {
    ConfigValue::Object logins;
    std::optional<Error> failure;
    for (const std::string& registry : registries) {
        const auto found = find_login(sources, registry + "/");
        if (!found && !failure) failure = found.error();
        if (found && *found) logins[registry] = login_object(**found);
    }
    if (!logins.empty()) return header_with(logins);
    if (failure) return tl::unexpected{*failure};
    return std::string{};
}

}  // namespace drover::drivers
