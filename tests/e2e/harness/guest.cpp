#include "tests/e2e/harness/guest.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "drivers/shared/os/host_program.hpp"

namespace drover::guest {
namespace {

std::string kernel() {
    if (const char* named = std::getenv("DROVER_GUEST_KERNEL"); named != nullptr) return named;
    std::string newest;
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator{"/boot", error}) {
        const std::string path = entry.path().string();
        if (path.contains("/vmlinuz-")) newest = std::max(newest, path);
    }
    return newest;
}

// This script builds and boots the VM. $1 is the working directory, $2 is the kernel, and the
// remaining arguments are the programs to add.
constexpr const char* start = R"sh(
set -e
cd "$1"; kernel=$2; shift 2
mkdir -p root/bin root/proc root/sys root/dev root/tmp root/etc
for name in $(busybox --list); do ln -sf busybox root/bin/$name; done
add() { mkdir -p "root$(dirname "$2")"; rm -f "root$2"; cp -L "$1" "root$2"; echo "$1"; }
{
  add "$(command -v busybox)" /bin/busybox
  for name in sh head tail timeout env setsid sleep cat grep cut; do
    add "$(command -v $name)" /bin/$name
  done
  for program; do add "${program%=*}" "${program##*=}"; strip "root${program##*=}" || true; done
} > programs
for file in $(ldd $(cat programs) | grep -o '/[^ :]*[.]so[^ :]*' | sort -u); do
  add "$file" "$file"
done > libraries
echo 'root:x:0:0::/:/bin/sh' > root/etc/passwd
cp script root/script
cat > root/init <<'END'
#!/bin/sh
export PATH=/bin TMPDIR=/tmp HOME=/
mount -t proc proc /proc; mount -t sysfs sysfs /sys; mount -t devtmpfs dev /dev
mount -t cgroup2 cgroup2 /sys/fs/cgroup
. /script
poweroff -f
END
chmod +x root/init
(cd root; find . | busybox cpio -o -H newc) > files 2> /dev/null
timeout 600 qemu-system-x86_64 -accel tcg -machine q35 -cpu max -smp 2 -m 2048 -nic none \
  -display none -monitor none -no-reboot -serial stdio -kernel "$kernel" -initrd files \
  -append 'console=ttyS0 quiet panic=-1 no_timer_check' < /dev/null > console 2>&1
)sh";

std::string content_of(const std::string& path) {
    std::ifstream file{path};
    return {std::istreambuf_iterator<char>{file}, {}};
}

}  // namespace

std::string why_not() {
    for (const char* program : {"qemu-system-x86_64", "busybox"}) {
        if (drivers::find_host_program(program).empty()) return std::string{"needs "} + program;
    }
    if (::access(kernel().c_str(), R_OK) == 0) return {};
    return "no kernel to start: neither in /boot nor by DROVER_GUEST_KERNEL";
}

Guest::Guest(std::string folder) : folder_{std::move(folder)} {}

void Guest::add(const std::string& program, const std::string& place) {
    programs_ += " '" + program + "=" + place + "'";
}

std::string Guest::run(const std::string& script) const {
    std::ofstream{folder_ + "/script"} << script;
    std::ofstream{folder_ + "/start"} << start;
    const std::string command = "sh " + folder_ + "/start " + folder_ + " " + kernel() + programs_ +
                                " 2>" + folder_ + "/errors";
    if (std::system(command.c_str()) != 0) return "no start: " + content_of(folder_ + "/errors");
    return content_of(folder_ + "/console");
}

}  // namespace drover::guest
