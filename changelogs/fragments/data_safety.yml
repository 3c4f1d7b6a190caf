added:
  - A run refuses steps that would destroy data unless ``cistern_confirm`` names their target. See ``docs/data-safety.md``.
  - Only one run at a time can change a deployment. See ``docs/locking.md``.
