# Gives every resource a description; "page" gets that of its template
/id="page"/!s/<(primitive|group|clone|bundle|template) id="([a-z0-9]*)"/& description="about \2"/
