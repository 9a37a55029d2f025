// Checks the message log by what its clients see: acknowledgements, and the pages of readers.
//
// One reader follows each node. Their pages are compared with one another, so the result holds for
// any reader, at whichever stamp and node it resumes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/lamport/requests.hpp"

namespace lockstep::sim {

class LamportPromises {
 public:
  struct Breach {
    const char* rule;
    std::string text;
  };

  void posted(const lamport::Origin& origin);
  void stamped(const lamport::Origin& origin, lamport::Stamp stamp);
  void acknowledged(const lamport::Origin& origin, lamport::Stamp stamp);
  // Some node has dropped the messages up to this stamp.
  void dropped(lamport::Stamp horizon);
  // A reader at `after` has received this page.
  void read(lamport::Stamp after, const lamport::Messages& page);
  // A node has dropped this message, and still shows the message with the stamp `oldest`.
  void outlived(const lamport::Origin& origin, lamport::Stamp oldest);

  [[nodiscard]] std::vector<Breach> take_breaches();

 private:
  struct Post {
    lamport::Stamp predecessor;           // the latest that was acknowledged when the post began
    std::optional<lamport::Stamp> stamp;  // as clients see it
    std::optional<lamport::Stamp> first_stamp;  // for a message that no client has seen
    // Stamps from after its message was dropped. A post then counts as a new one.
    std::vector<lamport::Stamp> renewals;
  };

  // A client knows this stamp, and has reason to believe that nothing lies between it and `after`.
  // Returns false for a renewal, which a node that still has the message does not show.
  bool see(const lamport::Origin& origin, lamport::Stamp stamp, lamport::Stamp after);

  std::map<lamport::Origin, Post> posts_;
  std::map<lamport::Stamp, lamport::Stamp> seen_;  // with the lowest `after`
  lamport::Stamp latest_acknowledged_, horizon_;
  std::vector<Breach> breaches_;
};

}  // namespace lockstep::sim
