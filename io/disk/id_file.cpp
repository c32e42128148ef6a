#include "io/disk/id_file.hpp"

#include "engine/base/prng.hpp"
#include "io/disk/durable_file.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

Result<Uuid> load_identity(const std::filesystem::path& file, const std::string& remedy) {
    if (const auto text = io::read_file(file, 0, 64)) {
        if (const auto id = Uuid::from_text(text->substr(0, 36))) return *id;
        return fail(Errc::corrupt, file.string() + ": not a UUID; " + remedy);
    } else if (text.error().code != Errc::not_found) {
        return tl::unexpected{text.error()};
    }
    const auto seed = io::entropy_seed();
    if (!seed) return tl::unexpected{seed.error()};
    Prng prng{*seed};
    const Uuid id = Uuid::mint(io::wall_now(), prng);
    if (auto written = io::write_file_durably(file, id.text() + "\n"); !written) {
        return tl::unexpected{written.error()};
    }
    return id;
}

}  // namespace drover::agent
