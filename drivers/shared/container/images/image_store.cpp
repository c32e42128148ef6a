#include "drivers/shared/container/images/image_store.hpp"

#include <fcntl.h>

#include "drivers/shared/container/files/host_path.hpp"
#include "engine/base/percent_encoding.hpp"
#include "io/runtime/cancel_scope.hpp"

namespace drover::drivers {
namespace {

constexpr Duration load_timeout = std::chrono::minutes{30};

// An image tagged "latest" is pulled again even if it is already present.
bool is_latest_tag(const ImageRequest& request) {
    return request.archive.empty() && split_image_name(request.name).version == "latest";
}

}  // namespace

Result<ConfigValue> ImageStore::find(const std::string& image) {
    return runtime_.get("/images/" + percent_encoded(image) + "/json");
}

Result<ConfigValue> ImageStore::provide(const ImageRequest& request,
                                        const ImagePull::Progress& on_progress) {
    auto there = find(request.name);
    if (!there && there.error().code != Errc::not_found) return there;
    if (there && !request.force_pull && !is_latest_tag(request)) return there;
    if (auto fetched = fetch(request, on_progress); !fetched) {
        // If the pull fails, fall back to the local image.
        if (!there || request.force_pull || request.given_up.stop_requested())
            return tl::unexpected{fetched.error()};
        if (on_progress) on_progress("Using the image on this node: " + fetched.error().message);
        return there;
    }
    auto found = find(request.name);
    if (!found && found.error().code == Errc::not_found) {
        return fail(Errc::not_found, "image " + request.name + " is not in " + request.archive);
    }
    if (found) {
        const std::lock_guard lock{mutex_};
        fetched_[request.name] = text_in(*found, {"Id"});
    }
    return found;
}

Result<void> ImageStore::fetch(const ImageRequest& request,
                               const ImagePull::Progress& on_progress) {
    if (!request.archive.empty()) return load(request);
    const bool searches = options_.searches_registries && is_short_name(request.name);
    auto pulled = pull_with_login(request, searches, on_progress);
    // Podman says this if registries.conf names no registry for short names.
    if (!pulled && searches && pulled.error().message.contains("no unqualified-search registries"))
        return pull_with_login(request, false, on_progress);
    return pulled;
}

Result<void> ImageStore::pull_with_login(const ImageRequest& request, bool searches,
                                         const ImagePull::Progress& on_progress) {
    const io::CancelScope scope{[&] { return request.given_up.stop_requested(); }};
    const auto login = login_of(request, searches);
    // A public image needs no login, so a helper that reports a failure does not end the pull.
    if (!login && !request.login_may_fail && login.error().code != Errc::permission_denied)
        return tl::unexpected{login.error()};
    if (!login && on_progress) on_progress("Pulling without a login: " + login.error().message);
    ImagePull::Route route{login.value_or(""), searches || request.any_certificate,
                           request.any_certificate};
    auto pulled = pull(request, route, on_progress);
    if (!pulled && !login) pulled.error().message += "; " + login.error().message;
    if (pulled || route.login.empty() || !request.login_may_fail ||
        request.given_up.stop_requested())
        return pulled;
    route.login.clear();
    return pull(request, route, on_progress);
}

Result<void> ImageStore::load(const ImageRequest& request) {
    const auto file = open_beneath(request.archive_root, request.archive, O_RDONLY | O_NONBLOCK);
    if (!file) return fail(file.error().code, "load: " + file.error().message);
    const auto loaded = runtime_.client().call({.method = "POST",
                                                .path = "/images/load?quiet=1",
                                                .body_file = file->get(),
                                                .timeout = load_timeout},
                                               request.given_up);
    if (!loaded) return tl::unexpected{loaded.error()};
    // The response is a sequence of JSON objects, any of which may report an error.
    const auto has = [&](const char* key) { return loaded->body.contains(key); };
    if (loaded->status >= 400 || has("\"errorDetail\":") || has("\"error\":")) {
        return fail(Errc::invalid_argument, "cannot load image " + request.name + " from " +
                                                request.archive + ": " + loaded->body);
    }
    return {};
}

Result<std::string> ImageStore::login_of(const ImageRequest& request, bool searches) const {
    if (request.login) return login_header(*request.login);
    if (searches) return search_header(options_.logins, search_registries());
    const auto found = find_login(options_.logins, request.name);
    if (!found) return tl::unexpected{found.error()};
    return *found ? login_header(**found) : std::string{};
}

std::vector<std::string> ImageStore::search_registries() const {
    if (options_.logins.config_file.empty() && options_.logins.helper.empty()) return {};
    std::vector<std::string> registries;
    if (const auto info = runtime_.get("/v4.0.0/libpod/info")) {
        for (const ConfigValue& one : list_in(*info, {"registries", "search"}))
            registries.push_back(text_in(one, {}));
    }
    // Most aliases of short names point there.
    if (const std::string hub = registry_of(""); std::ranges::count(registries, hub) == 0)
        registries.push_back(hub);
    return registries;
}

Result<void> ImageStore::pull(const ImageRequest& request, const ImagePull::Route& route,
                              const ImagePull::Progress& on_progress) {
    const std::string key = request.name + (route.is_native ? "\nnative\n" : "\n") + route.login;
    std::shared_ptr<ImagePull> pull;
    bool is_first = false;
    {
        const std::lock_guard lock{mutex_};
        auto& running = pulls_[key];
        if (!running || running->is_over()) {
            running = std::make_shared<ImagePull>(runtime_.client(), request.name);
            is_first = true;
        }
        pull = running;
    }
    if (is_first) {
        const bool has_come = !request.force_pull && !is_latest_tag(request) && find(request.name);
        has_come ? pull->skip() : pull->begin(route);
    }
    PullLimits limits = options_.limits;
    limits.total = request.pull_timeout.value_or(limits.total);
    auto pulled = pull->wait(limits, on_progress, request.given_up);
    const std::lock_guard lock{mutex_};
    if (const auto found = pulls_.find(key); found != pulls_.end() && found->second->is_over()) {
        pulls_.erase(found);
    }
    return pulled;
}

void ImageStore::use(const std::string& image, const std::string& fetched_id) {
    const std::lock_guard lock{mutex_};
    ++uses_[image].containers;
    if (!fetched_id.empty()) fetched_.emplace(image, fetched_id);
}

std::string ImageStore::fetched_id(const std::string& image) {
    const std::lock_guard lock{mutex_};
    const auto found = fetched_.find(image);
    return found == fetched_.end() ? std::string{} : found->second;
}

void ImageStore::release(const std::string& image) {
    const std::lock_guard lock{mutex_};
    const auto found = uses_.find(image);
    if (found == uses_.end() || --found->second.containers > 0 || !options_.clean) return;
    const std::uint64_t released = ++found->second.released;
    runtime_.client().after(options_.clean_after,
                            [this, image, released] { clean(image, released); });
}

// Removes an unused image; runs on the loop's thread. An image that was built or tagged locally is
// kept, even under a name that the store once pulled, because it could not be pulled again.
void ImageStore::clean(const std::string& image, std::uint64_t released) {
    const auto is_unused = [this, image, released] {
        const std::lock_guard lock{mutex_};
        const auto found = uses_.find(image);
        return found != uses_.end() && found->second.containers == 0 &&
               found->second.released == released;
    };
    if (!is_unused()) return;
    const std::string path = "/images/" + percent_encoded(image);
    const auto on_found = [this, image, path, is_unused](const Result<HttpReply>& reply) {
        const auto there = parse_reply(reply);
        if (!there || !is_unused()) return;
        {
            const std::lock_guard lock{mutex_};
            uses_.erase(image);
            const auto fetched = fetched_.find(image);
            if (fetched == fetched_.end() || fetched->second != text_in(*there, {"Id"})) return;
        }
        // The runtime rejects the removal while another container uses the image.
        runtime_.client().start({.method = "DELETE", .path = path, .timeout = runtime_.timeout()},
                                {}, {});
    };
    runtime_.client().start({.path = path + "/json", .timeout = runtime_.timeout()}, {}, on_found);
}

}  // namespace drover::drivers
