#include "drivers/shared/container/image_store.hpp"

#include <fcntl.h>

#include "drivers/shared/container/host_place.hpp"

namespace drover::drivers {
namespace {

constexpr Duration load_patience = std::chrono::minutes{30};

// Whether a look at the registry is due even where the image is here.
bool moves_on(const ImageWish& wish) {
    return wish.archive.empty() && split_image_name(wish.name).version == "latest";
}

}  // namespace

Result<ConfigValue> ImageStore::find(const std::string& image) {
    return engine_.get("/images/" + url_escape(image) + "/json");
}

Result<ConfigValue> ImageStore::provide(const ImageWish& wish,
                                        const ImagePull::Progress& on_progress) {
    auto there = find(wish.name);
    if (!there && there.error().code != Errc::not_found) return there;
    if (there && !wish.force_pull && !moves_on(wish)) return there;
    if (auto fetched = fetch(wish, on_progress); !fetched) {
        // Without a registry, what is here has to do.
        if (!there || wish.force_pull || wish.given_up.stop_requested())
            return tl::unexpected{fetched.error()};
        if (on_progress) on_progress("Using the image on this node: " + fetched.error().message);
        return there;
    }
    auto found = find(wish.name);
    if (!found && found.error().code == Errc::not_found) {
        return fail(Errc::not_found, "image " + wish.name + " is not in " + wish.archive);
    }
    if (found) {
        const std::lock_guard lock{mutex_};
        fetched_[wish.name] = text_in(*found, {"Id"});
    }
    return found;
}

Result<void> ImageStore::fetch(const ImageWish& wish, const ImagePull::Progress& on_progress) {
    if (!wish.archive.empty()) return load(wish);
    auto login = login_of(wish);
    if (!login && !wish.login_may_fail) return tl::unexpected{login.error()};
    const std::string header = login.value_or("");
    auto pulled = pull(wish, header, on_progress);
    if (!pulled && !header.empty() && wish.login_may_fail && !wish.given_up.stop_requested())
        pulled = pull(wish, "", on_progress);
    return pulled;
}

Result<void> ImageStore::load(const ImageWish& wish) {
    const auto file = open_beneath(wish.archive_root, wish.archive, O_RDONLY | O_NONBLOCK);
    if (!file) return fail(file.error().code, "load: " + file.error().message);
    const auto loaded = engine_.loop().call({.method = "POST",
                                             .path = "/images/load?quiet=1",
                                             .body_file = file->get(),
                                             .timeout = load_patience},
                                            wish.given_up);
    if (!loaded) return tl::unexpected{loaded.error()};
    // The answer is several objects in a row, of which one may tell an error.
    const auto has = [&](const char* key) { return loaded->body.find(key) != std::string::npos; };
    if (loaded->status >= 400 || has("\"errorDetail\":") || has("\"error\":")) {
        return fail(Errc::invalid_argument, "cannot load image " + wish.name + " from " +
                                                wish.archive + ": " + loaded->body);
    }
    return {};
}

Result<std::string> ImageStore::login_of(const ImageWish& wish) const {
    if (wish.login) return login_header(*wish.login);
    const auto found = find_login(options_.logins, wish.name);
    if (!found) return tl::unexpected{found.error()};
    return *found ? login_header(**found) : std::string{};
}

Result<void> ImageStore::pull(const ImageWish& wish, const std::string& login,
                              const ImagePull::Progress& on_progress) {
    const std::string key = wish.name + "\n" + login;
    std::shared_ptr<ImagePull> pull;
    bool is_first = false;
    {
        const std::lock_guard lock{mutex_};
        auto& running = pulls_[key];
        if (!running || running->is_over()) {
            running = std::make_shared<ImagePull>(engine_.loop(), wish.name);
            is_first = true;
        }
        pull = running;
    }
    if (is_first) {
        const bool has_come = !wish.force_pull && !moves_on(wish) && find(wish.name);
        has_come ? pull->skip() : pull->begin(login, wish.any_certificate);
    }
    PullLimits limits = options_.limits;
    limits.total = wish.pull_timeout.value_or(limits.total);
    auto pulled = pull->wait(limits, on_progress, wish.given_up);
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
    engine_.loop().after(options_.clean_after, [this, image, released] { clean(image, released); });
}

// On the loop's thread. An image that was built or tagged on the node stays, also under the name of
// one that the store once fetched: it could not be fetched again.
void ImageStore::clean(const std::string& image, std::uint64_t released) {
    const auto is_unused = [this, image, released] {
        const std::lock_guard lock{mutex_};
        const auto found = uses_.find(image);
        return found != uses_.end() && found->second.containers == 0 &&
               found->second.released == released;
    };
    if (!is_unused()) return;
    const std::string path = "/images/" + url_escape(image);
    const auto on_found = [this, image, path, is_unused](const Result<HttpReply>& reply) {
        const auto there = answer_in(reply);
        if (!there || !is_unused()) return;
        {
            const std::lock_guard lock{mutex_};
            uses_.erase(image);
            const auto fetched = fetched_.find(image);
            if (fetched == fetched_.end() || fetched->second != text_in(*there, {"Id"})) return;
        }
        // Refused while a container of somebody else's uses it.
        engine_.loop().start({.method = "DELETE", .path = path, .timeout = engine_.timeout()}, {},
                             {});
    };
    engine_.loop().start({.path = path + "/json", .timeout = engine_.timeout()}, {}, on_found);
}

}  // namespace drover::drivers
